"""durations.py - keeps what tests have taken, for run-tests.sh

usage: durations.py DURATIONS RESULTS <LISTS

This merges the tests that have passed in RESULTS, which pool.py has written, into DURATIONS (tests/durations.txt), and
drops the tests that LISTS, lines of LIST TEST, does not have.
"""
import math
import sys
from typing import NamedTuple

HEADING = "# Wall and processor seconds (-: unknown) of tests beside others. `./run-tests.sh --record` writes this."


class Duration(NamedTuple):
    wall_s: int
    processor_s: int | None


def read_rows(path: str) -> list[list[str]]:
    try:
        with open(path, encoding="utf-8") as file:
            return [line.split() for line in file if line.strip() and not line.startswith("#")]
    except OSError as error:
        sys.exit(f"can't read {path}: {error.strerror}")


def read_durations(path: str) -> dict[str, Duration]:
    durations = {}
    for row in read_rows(path):
        try:
            wall, processor, name = row
            durations[name] = Duration(int(wall), None if processor == "-" else int(processor))
        except ValueError:
            sys.exit(f"{path}: \"{' '.join(row)}\" is not WALL_S PROCESSOR_S TEST: remove that line")
    return durations


def read_results(path: str) -> dict[str, Duration]:
    """A test that has run in several builds counts with its longest run."""
    runs = sorted((math.ceil(float(wall)), round(float(processor)), name)
                  for result, wall, processor, _, name, *_ in read_rows(path) if result == "PASS")
    return {name: Duration(wall_s, processor_s) for wall_s, processor_s, name in runs}


def write_durations(path: str, durations: dict[str, Duration]) -> None:
    with open(path, "w", encoding="utf-8") as file:
        print(HEADING, file=file)
        for name, (wall_s, processor_s) in sorted(durations.items()):
            print(wall_s, "-" if processor_s is None else processor_s, name, file=file)


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    _, path, results_path = sys.argv
    names = {name for _, name in map(str.split, sys.stdin)}
    measured = read_results(results_path)
    if not names & measured.keys():
        sys.exit(f"no test has passed in {results_path}, so {path} stays as it is")
    merged = read_durations(path) | measured
    write_durations(path, {name: duration for name, duration in merged.items() if name in names})
    print(f"{path} has the durations of {len(names & measured.keys())} tests from {results_path}")


if __name__ == "__main__":
    main()
