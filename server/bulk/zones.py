"""zones.py - prints the time zones of this machine's tzdata as the initializers of `named_zones` in dates.c

A node may lack tzdata, and the C library knows one zone for all threads, so the server has its own table.
"""
import sys
import zoneinfo
from collections.abc import Iterator
from datetime import datetime, timedelta
from pathlib import Path

EPOCH, FIRST, END = datetime(1970, 1, 1), datetime(1900, 1, 1), datetime(2100, 1, 1)
MINUTE = timedelta(minutes=1)
STEP = timedelta(days=3)  # no offset has lasted for less
STEPS = [FIRST + STEP * step for step in range((END - FIRST) // STEP + 2)]


def changes(zone: zoneinfo.ZoneInfo) -> Iterator[datetime]:
    """The first local minute of each offset that is neither skipped nor repeated."""
    yield FIRST
    offsets = list(map(zone.utcoffset, STEPS))
    for early, late, before, after in zip(STEPS, STEPS[1:], offsets, offsets[1:]):
        if before != after:
            while late - early > MINUTE:
                middle = early + (late - early) // MINUTE // 2 * MINUTE
                early, late = (middle, late) if zone.utcoffset(middle) == before else (early, middle)
            yield late


index = next(filter(Path.exists, (Path(directory, "tzdata.zi") for directory in zoneinfo.TZPATH)), None)
if not index:
    print("warning: tzdata.zi not found, so imports will not support time zone names: apt-get "
          "install tzdata", file=sys.stderr)
lines = [line.split() for line in index.read_text().splitlines() if line.startswith(("Z ", "L "))] if index else []
for name in sorted({line[1] for line in lines if line[0] == "Z"} & zoneinfo.available_timezones()):
    zone = zoneinfo.ZoneInfo(name)
    names = [name]
    for target in names:  # the list grows, since a link may lead to a link
        names += [line[2] for line in lines if line[:2] == ["L", target]]
    print(f'{{ " {" ".join(names)} ", (const struct zone_change[]){{')
    for moment in changes(zone):
        print(f"{{ {(moment - EPOCH) // MINUTE}, {round((zone.utcoffset(moment) or timedelta()) / MINUTE)} }},")
    print("{ INT32_MAX, 0 } } },")
