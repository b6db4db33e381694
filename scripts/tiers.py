"""tiers.py - which tests a tier has, for run-tests.sh

usage: tiers.py TIERS DURATIONS [N/M] <LISTS

LISTS has lines of LIST TEST. This prints them as TIER LIST TEST, the longest first; with N/M only the Nth of M parts,
which take about the same time. A test's traits follow its list, as in LIST,room.
TIERS and DURATIONS are tests/tiers.txt and tests/durations.txt.
"""
import fnmatch
import re
import sys

from durations import read_durations, read_rows

TIERS = ("quick", "ci", "all", "vm")
DEFAULT_TIER = "ci"
TRAITS = ("room", "release")


def read_marks(path: str, names: list[str]) -> tuple[dict[str, str], dict[str, set[str]]]:
    """Returns the tiers of the tests that the file names, and the tests that have each trait."""
    tiers: dict[str, str] = {}
    traits: dict[str, set[str]] = {trait: set() for trait in TRAITS}
    for mark, *patterns in read_rows(path):
        if mark not in TIERS + TRAITS:
            sys.exit(f"{path}: \"{mark}\" is not a tier; a line begins with one of {', '.join(TIERS + TRAITS)}")
        for pattern in patterns:
            matches = fnmatch.filter(names, pattern)
            # Which unit tests there are depends on the libraries that configure has found.
            if not matches and pattern.endswith(".sh"):
                sys.exit(f"{path}: {pattern} matches no test")
            if mark in TRAITS:
                traits[mark].update(matches)
            else:
                tiers = dict.fromkeys(matches, mark) | tiers
    return tiers, traits


def guess_seconds(list_name: str, name: str) -> int:
    return 300 if list_name == "system" else 10 if name.endswith(".sh") else 1


def take_part(names: list[str], seconds: dict[str, int], number: int, count: int) -> list[str]:
    """Each test, the longest first, goes to the part that has least to do so far."""
    loads = [0] * count
    taken = []
    for name in names:
        part = loads.index(min(loads))
        loads[part] += seconds[name]
        if part == number - 1:
            taken.append(name)
    return taken


def main() -> None:
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    part = re.fullmatch(r"([1-9]\d{0,2})/([1-9]\d{0,2})", sys.argv[3] if sys.argv[3:] else "1/1")
    if not part or int(part[1]) > int(part[2]):
        sys.exit(f"\"{sys.argv[3]}\" is not a part like 2/4")
    lists = {name: list_name for list_name, name in map(str.split, sys.stdin)}
    tiers, traits = read_marks(sys.argv[1], list(lists))
    known = {name: duration.wall_s for name, duration in read_durations(sys.argv[2]).items()}
    seconds = {name: known.get(name) or guess_seconds(lists[name], name) for name in lists}
    names = sorted(lists, key=lambda name: (-seconds[name], name))
    for is_vm in False, True:  # These run apart from all others, so they have parts of their own.
        group = [name for name in names if (tiers.get(name) == "vm") == is_vm]
        for name in take_part(group, seconds, int(part[1]), int(part[2])):
            its_traits = [trait for trait in TRAITS if name in traits[trait]]
            print(tiers.get(name, DEFAULT_TIER), ",".join([lists[name], *its_traits]), name)


if __name__ == "__main__":
    main()
