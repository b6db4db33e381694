#!/bin/sh
# A commit with a wrong date neither ends a replay early, nor lets it pass its moment unnoticed.
. "$srcdir/tests/env.sh"
PYTHONPATH=$srcdir/node python3 -B - <<'END'
from archiver.moments import parts_at, reach_of
from archiver.outcome import Outcome
from archiver.target import Window, find_stop, find_window
from archiver.wal import SEGMENT_BYTES, Mark

DAY_S = 86400
window = Window(Mark(1000, 0), Mark(1100, 100))
for dates, expected in (
    ([1000, 1040, 1060], (11, True)),
    ([1000, 1010 + DAY_S, 1040, 1060], (21, True)),
    ([1000, 1060, 1070 - DAY_S], (1, True)),
    ([1000, 1040 + DAY_S, 1060], (1, False)),
    ([1000, 1055 - DAY_S, 1060], (1, False)),
    ([1000, 1090, 1005], (1, False)),
    ([], (0, False)),
):
    stop, is_certain = find_stop((Mark(at, 10 * index) for index, at in enumerate(dates)), window, 1050)
    assert (stop.position, is_certain) == expected, (dates, stop, is_certain)

# Format 1 has a segment for each transfer, and a window from the base backup to the end of the log.
window = Window(Mark(0, 0), Mark(DAY_S, 9000 * SEGMENT_BYTES))
for ahead, expected in (range(0), (151, True)), (range(10, 100), (10, False)):
    commits = (Mark(20 * index + 3600 * (index in ahead), index * SEGMENT_BYTES) for index in range(9000))
    stop, is_certain = find_stop(commits, window, 3010)
    first_unread = next(commits).position // SEGMENT_BYTES
    assert (stop.position // SEGMENT_BYTES + 1, is_certain) == expected, (ahead, stop, is_certain)
    assert first_unread < 160, (ahead, first_unread)


def period(step_s, *marks):
    return {"at": marks[0][0], "position": marks[0][1], "until": marks[-1][0], "last_position": marks[-1][1],
            "marks": marks, "step_s": step_s}


# The node's own clock was a day ahead for a while, so it showed some times twice, and others never.
log = {"until": 2 * DAY_S, "periods": [period(0, (100, 1), (120, 2)), period(DAY_S, (DAY_S + 140, 3), (DAY_S + 160, 4)),
                                       period(-DAY_S, (180, 5), (200, 6), (2 * DAY_S, 7))]}
for moment, expected in (110, (1, 0)), (150, (2, 1)), (190, (5, 0)), (DAY_S + 150, (6, 0)):
    outcome = Outcome(is_partial=True)
    found = find_window(None, log, moment, False, outcome)
    assert (found.before.position, len(outcome.missing)) == expected, (moment, found, outcome.missing)

# It was a day behind. A reboot may have corrected it, so nothing tells which of the two periods has the true time.
log["periods"] = [period(0, (100, 1), (DAY_S, 2)), period(-DAY_S, (20, 3), (200, 4)),
                  period(0, (DAY_S + 300, 5)) | {"is_start": True}]
outcome = Outcome(is_partial=True)
assert find_window(None, log, 150, False, outcome).before.position == 1 and outcome.missing
assert reach_of({"until": 200, "periods": log["periods"][:2]}) == DAY_S

# Another log began while it was behind. Later it was corrected.
second = [period(0, (220, 1), (300, 2)), period(DAY_S, (DAY_S + 320, 3), (DAY_S + 900, 4))]
for count, moment, expected in (1, 5000, 0), (2, 5000, 0), (2, 250, 0), (2, DAY_S + 500, 1):
    logs = [{"from": 100, "until": 200, "periods": log["periods"][:2]},
            {"from": 230, "until": second[count - 1]["until"], "periods": second[:count]}]
    catalog = {"releases": [{"at": 0, "has_files": False, "has_database": True}], "files": [], "logs": logs, "horizon": 0}
    assert parts_at(catalog, moment)["log"] is logs[expected], (count, moment)
END
