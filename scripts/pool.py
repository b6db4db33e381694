"""pool.py - runs tests of several builds side by side, for run-tests.sh

usage: pool.py [--alone] RESULTS <QUEUE

QUEUE has lines of TRAITS TEST BUILD, the longest first; each is run by BUILD/tests/run, and leaves a .log and a .trs
file as under `make check`, and a line of RESULT WALL_S PROCESSOR_S TRAITS TEST BUILD in the file RESULTS. TRAITS are
words between commas, of which these count:

    room      it holds an election or boots a machine, and fails at a timeout of the product if it is starved
    system    it has dozens of processes that get busy all at once
    newcomer  it does not see the data that tests take from others (MEMORIES_SHARED_DIR)

Long tests wait for much of their time, and are busy in bursts. Short ones hardly wait, so they fill the gaps: the
shortest begins whenever processors are idle, unless it is a system test.

The tests that need room run first, one for each processor, and beside them only a few that fill gaps. When none of
those is left, an idle processor gets a second long test. Of the other long tests two for each processor always run. Of
system tests, one more than there are processors run at most, and one more than twice as many when no others are left to
begin. With --alone one test runs at a time.

A test that has not ended after MEMORIES_TEST_LIMIT_S seconds (default: 900) is ended, and has failed.
"""
import contextlib
import ctypes
import glob
import os
import signal
import subprocess
import sys
import time
from dataclasses import dataclass, field
from typing import TextIO

PLACES_PER_PROCESSOR = 2
FILLERS_PER_PROCESSOR = 3  # at most: tests that wait now may all have work later
IDLE_SHARE_MIN = 0.1
IDLE_PERIOD_S = 0.25
LINGER_S = 0.5
CLEANUP_S = 120
PR_SET_CHILD_SUBREAPER = 36
RESULTS = {0: "PASS", 77: "SKIP", 99: "ERROR"}


@dataclass
class Test:
    traits: str
    name: str
    directory: str
    began: float = field(default=0, init=False)
    is_filler: bool = field(default=False, init=False)

    def path(self, suffix: str) -> str:
        return os.path.join(self.directory, self.name.removesuffix(".sh") + suffix)

    def has(self, trait: str) -> bool:
        return trait in self.traits.split(",")

    def environment(self) -> dict[str, str]:
        variables = dict(os.environ)
        if self.has("newcomer"):
            variables["MEMORIES_SHARED_DIR"] = "/nonexistent"
            variables.pop("JSON_SCHEMA_TEST_SUITE", None)
        return variables


class IdleMeter:
    """The share of their time that these processors have had nothing to do."""

    def __init__(self, processors: set[int]) -> None:
        self.names = {f"cpu{number}" for number in processors}
        self.restart()

    def idle_s(self) -> float:
        with open("/proc/stat", encoding="ascii") as file:
            ticks = sum(int(words[4]) + int(words[5]) for words in map(str.split, file) if words[0] in self.names)
        return ticks / os.sysconf("SC_CLK_TCK")

    def restart(self) -> None:
        self.since, self.idle_before_s = time.monotonic(), self.idle_s()

    def is_idle(self) -> bool:
        """True at most once in a period."""
        period_s = time.monotonic() - self.since
        if period_s < IDLE_PERIOD_S:
            return False
        share = (self.idle_s() - self.idle_before_s) / (period_s * len(self.names))
        self.restart()
        return share >= IDLE_SHARE_MIN


def family_of(pid: int) -> list[int]:
    """The process and its descendants."""
    children: list[str] = []
    for path in glob.glob(f"/proc/{pid}/task/*/children"):
        with contextlib.suppress(OSError), open(path, encoding="ascii") as file:
            children += file.read().split()
    return [pid, *(member for child in children for member in family_of(int(child)))]


def limit_time(test: Test, pid: int) -> list[int]:
    """Ends the test if it hangs; a shell heeds a signal only when its command has ended, so all its processes get it.
    Returns a list that grows by each signal that was sent."""
    limit_s = int(os.environ.get("MEMORIES_TEST_LIMIT_S", "900"))
    sent: list[int] = []

    def end(*_: object) -> None:
        sent.append(signal.SIGKILL if sent else signal.SIGTERM)
        with open(test.path(".log"), "a", encoding="utf-8") as log:
            print(f"FAILED: it has not ended within {limit_s} s", file=log)
        for member in family_of(pid):
            with contextlib.suppress(OSError):
                os.kill(member, sent[-1])
        signal.alarm(CLEANUP_S)

    signal.signal(signal.SIGALRM, end)
    signal.alarm(limit_s)
    return sent


def supervise(test: Test) -> int:
    """Runs the test and returns its exit code. This process adopts the daemons that the test starts, so that their
    processor time counts as the test's."""
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    os.makedirs(os.path.dirname(test.path(".log")), exist_ok=True)
    with open(test.path(".log"), "wb") as emptied, open(emptied.name, "ab") as log:
        process = subprocess.Popen([os.path.join(test.directory, "tests/run"), test.name], stdin=subprocess.DEVNULL,
                                   stdout=log, stderr=log, env=test.environment())
    signal.signal(signal.SIGTERM, lambda number, _: os.kill(process.pid, number))
    sent = limit_time(test, process.pid)
    while (ended := os.wait())[0] != process.pid:
        pass
    signal.alarm(0)
    # A simulator ends a moment after its test.
    deadline = time.monotonic() + LINGER_S
    try:
        while time.monotonic() < deadline:
            if not os.waitpid(-1, os.WNOHANG)[0]:
                time.sleep(0.01)
    except ChildProcessError:
        pass
    code = -sent[-1] if sent else os.waitstatus_to_exitcode(ended[1])
    return code if code >= 0 else 128 - code


def start(test: Test) -> int:
    test.began = time.monotonic()
    pid = os.fork()
    if pid:
        return pid
    code = 99
    try:
        code = supervise(test)
    except OSError as error:
        print(f"pool.py: can't run {test.name}: {error}", file=sys.stderr)
    finally:
        os._exit(code)


def record(test: Test, code: int, processor_s: float, results: TextIO) -> None:
    result = RESULTS.get(code, "FAIL")
    with open(test.path(".log"), "a", encoding="utf-8") as log:
        print(f"{result} {test.name} (exit status: {code})", file=log)
    with open(test.path(".trs"), "w", encoding="ascii") as file:
        print(f":test-result: {result}", file=file)
    wall_s = time.monotonic() - test.began
    print(f"{result} {wall_s:.1f} {processor_s:.1f}", test.traits, test.name, test.directory,
          file=results, flush=True)
    print(f"{result}: {test.name}", flush=True)


def choose_long(queue: list[Test], running: list[Test], processors: int) -> Test | None:
    waits_for_room = next((test for test in queue if test.has("room")), None)
    with_room = sum(test.has("room") for test in running)
    if waits_for_room or with_room:
        return waits_for_room if with_room < processors else None
    others = [test for test in queue if not test.has("system")]
    if sum(not test.is_filler for test in running) >= PLACES_PER_PROCESSOR * processors + (0 if others else 1):
        return None
    admits_system = not others or sum(test.has("system") for test in running) <= processors
    return next(iter(queue if admits_system else others), None)


def choose_filler(queue: list[Test], running: list[Test], processors: int) -> Test | None:
    if any(test.has("room") for test in running):
        is_full = len(running) > PLACES_PER_PROCESSOR * processors
    else:
        is_full = sum(test.is_filler for test in running) >= FILLERS_PER_PROCESSOR * processors
    filler = next((test for test in reversed(queue) if not test.has("system") and not test.has("room")), None)
    if is_full or not filler:
        return None
    filler.is_filler = True
    return filler


def choose(queue: list[Test], running: list[Test], processors: int, is_idle: bool) -> Test | None:
    """The test that is to begin now, if any."""
    test = choose_long(queue, running, processors)
    if test or not is_idle:
        return test
    has_place = len(running) < PLACES_PER_PROCESSOR * processors
    return choose_filler(queue, running, processors) or (queue[0] if queue and has_place else None)


def run(queue: list[Test], alone: bool, results: TextIO) -> int:
    """Returns the number of the signal that has ended the run early, or 0."""
    processors = os.sched_getaffinity(0)
    meter = IdleMeter(processors)
    running: dict[int, Test] = {}
    signals: list[int] = []
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda number, _: signals.append(number))

    while (queue or running) and not signals:
        test = choose(queue, list(running.values()), len(processors), meter.is_idle())
        if test and not (alone and running):
            queue.remove(test)
            running[start(test)] = test
            continue
        pid, status, usage = os.wait4(-1, os.WNOHANG)
        if pid:
            record(running.pop(pid), os.waitstatus_to_exitcode(status), usage.ru_utime + usage.ru_stime, results)
        else:
            time.sleep(0.05)

    # Tests delete what they have deployed before they end. Ctrl-C has reached them already.
    if signal.SIGINT not in signals:
        for pid in running:
            os.kill(pid, signal.SIGTERM)
    for pid in running:
        os.waitpid(pid, 0)
    return signals[0] if signals else 0


def main() -> int:
    *options, path = sys.argv[1:] or ["--help"]
    if options not in ([], ["--alone"]) or path.startswith("-"):
        print(__doc__, file=sys.stderr)
        return 2
    queue = [Test(*line.rstrip("\n").split(" ", 2)) for line in sys.stdin]
    with open(path, "w", encoding="utf-8") as results:
        ended_by = run(queue, bool(options), results)
    return 128 + ended_by if ended_by else 0


if __name__ == "__main__":
    sys.exit(main())
