"""Prints the PSS of the processes in the units of memories, but for the application's; see memory.sh."""
import re
from pathlib import Path

APPLICATION = "shop"


def megabytes(process: Path, field: str) -> float:
    return int(re.findall(rf"\n{field}: +(\d+)", (process / "smaps_rollup").read_text())[0]) * 1024 / 1e6


def main() -> None:
    rows = []
    for process in Path("/proc").glob("[0-9]*"):
        program = (process / "comm").read_text().strip()
        unit = re.search(r"/memories_(?:[^/]*?[-.])?(\w+)\.service", (process / "cgroup").read_text())
        if unit and program != APPLICATION:
            rows.append((f"{unit[1]}: {program}", megabytes(process, "Pss"), megabytes(process, "Pss_Anon")))

    total = "total", sum(row[1] for row in rows), sum(row[2] for row in rows)
    for name, whole, anonymous in *sorted(rows), total:
        print(f"    {name:30} {whole:8.1f} {anonymous:10.1f}")


main()
