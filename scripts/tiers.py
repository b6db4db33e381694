"""tiers.py - which tests a tier has, for run-tests.sh

usage: tiers.py TIERS DURATIONS [N/M] <LISTS

LISTS has lines of LIST TEST. This prints them as TIER LIST TEST, the longest first; with N/M only the Nth of M parts,
which take about the same time. TIERS and DURATIONS are tests/tiers.txt and tests/durations.txt.
"""
import fnmatch
import re
import sys

TIERS = ("quick", "ci", "all")
DEFAULT_TIER = "ci"


def read_rows(path: str) -> list[list[str]]:
    with open(path, encoding="utf-8") as file:
        return [line.split() for line in file if line.strip() and not line.startswith("#")]


def assign_tiers(path: str, names: list[str]) -> dict[str, str]:
    tiers: dict[str, str] = {}
    for tier, *patterns in read_rows(path):
        if tier not in TIERS:
            sys.exit(f"{path}: \"{tier}\" is not a tier; there are: {', '.join(TIERS)}")
        for pattern in patterns:
            matches = fnmatch.filter(names, pattern)
            # Which unit tests there are depends on the libraries that configure has found.
            if not matches and pattern.endswith(".sh"):
                sys.exit(f"{path}: {pattern} matches no test")
            for name in matches:
                tiers.setdefault(name, tier)
    return tiers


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
    tiers = assign_tiers(sys.argv[1], list(lists))
    known = {name: int(count) for count, name in read_rows(sys.argv[2])}
    seconds = {name: known.get(name) or guess_seconds(lists[name], name) for name in lists}
    names = sorted(lists, key=lambda name: (-seconds[name], name))
    for name in take_part(names, seconds, int(part[1]), int(part[2])):
        print(tiers.get(name, DEFAULT_TIER), lists[name], name)


if __name__ == "__main__":
    main()
