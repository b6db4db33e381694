"""Measures the Memories Server's exact search beside PostgreSQL's. Times are processor time of the servers."""
import argparse
import contextlib
import os
import tempfile
from collections.abc import Iterator
from pathlib import Path

from contender import Contender, Hits
from memories_server import MemoriesServer
from postgres import Postgres
from workload import DIMENSIONS, Query, Workload

COSINE_TOLERANCE = 2e-6  # pgvector adds in 32 bits


def row(name: str, unit: str, ours: float, theirs: float | None) -> None:
    def figure(value: float) -> str:
        return f"{value:,.{0 if value >= 100 else 1 if value >= 10 else 2}f} {unit}"

    others = f"{figure(theirs)} | {theirs / ours:.1f}" if theirs else "|"
    print(f"| {name} | {figure(ours)} | {others} |", flush=True)


@contextlib.contextmanager
def new_servers(program: str) -> Iterator[tuple[MemoriesServer, Postgres]]:
    with tempfile.TemporaryDirectory(prefix="bench.") as directory, contextlib.ExitStack() as stack:
        os.chmod(directory, 0o711)  # PostgreSQL may have another user
        servers = MemoriesServer(Path(directory, "memories"), program), Postgres(Path(directory, "postgres"))
        for server in servers:
            stack.callback(server.stop)
            server.start()
        yield servers


def load_s(server: Contender, workload: Workload, is_binary: bool) -> float:
    server.write_input(workload.notes(), is_binary)
    before = server.processor_s()
    server.load(is_binary)
    server.input.unlink()
    return server.processor_s() - before


def search_ms(server: Contender, queries: list[Query]) -> tuple[float, list[Hits]]:
    """A first pass warms the caches."""
    for query in queries:
        server.search(query)
    before = server.processor_s()
    answers = [server.search(query) for query in queries]
    return (server.processor_s() - before) * 1000 / len(answers), answers


def start_ms(server: Contender, query: Query) -> float:
    server.stop()
    server.start()
    server.search(query)
    return server.processor_s() * 1000


def check_nearest(ours: Hits, theirs: Hits) -> None:
    """Notes may change places only where PostgreSQL can't tell their cosines apart."""
    cosines = dict(theirs)
    if len(ours) != len(theirs) or any(
            max(abs(cosine - expected), abs(cosine - cosines.get(note, theirs[-1][1]))) > COSINE_TOLERANCE
            for (note, cosine), (_, expected) in zip(ours, theirs)):
        raise SystemExit(f"the nearest notes differ:\n{ours}\n{theirs}")


def compare_searches(ours: Contender, theirs: Contender, workload: Workload, count: int) -> int:
    """Returns how many answers were checked."""
    checked = 0
    for name, generated in {
        "nearest ten": workload.queries(count, vector=True),
        "in a box of 10 %": workload.queries(count, vector=True, box=0.1),
        "in a box of 1 %": workload.queries(count, vector=True, box=0.01),
        "with a tag of 10 %": workload.queries(count, vector=True, tag="kind"),
        "in a period of 50 %": workload.queries(count, vector=True, period=0.5),
        "in a period of 1 %": workload.queries(count, vector=True, period=0.01),
        "in a period of 0.1 %": workload.queries(count, vector=True, period=0.001),
        "box, tag and period of 10 % each": workload.queries(count, vector=True, box=0.1, tag="kind", period=0.1),
        "text": workload.queries(count, text=True),
        "text in a box of 1 %": workload.queries(count, text=True, box=0.01),
    }.items():
        queries = list(generated)
        (our_ms, our_answers), (their_ms, their_answers) = search_ms(ours, queries), search_ms(theirs, queries)
        for our_hits, their_hits in zip(our_answers, their_answers) if queries[0].vector else []:
            check_nearest(our_hits, their_hits)
            checked += 1
        row(name, "ms", our_ms, their_ms)
    row("text and vector", "ms", search_ms(ours, list(workload.queries(count, text=True, vector=True)))[0], None)
    return checked


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="memories-server")
    parser.add_argument("--notes", type=int, default=100000)
    parser.add_argument("--queries", type=int, default=50, help="of each kind")
    parser.add_argument("--binary-only", action="store_true", help="don't load vectors as decimal numbers too")
    parser.add_argument("--locomo", type=Path, help="for real texts: has *.notes.jsonl and *.questions.jsonl")
    options = parser.parse_args()
    workload = Workload(options.notes, options.locomo)
    query = next(workload.queries(1, vector=True, box=0.01))

    with new_servers(options.program) as (ours, theirs):
        print(f"{options.notes:,} notes of {DIMENSIONS} numbers; {theirs.versions()}\n")
        print("| | memories-server | PostgreSQL | ratio |\n|---|--:|--:|--:|")
        row("start and one search, empty", "ms", start_ms(ours, query), start_ms(theirs, query))
        row("memory, empty", "MB", ours.memory_mb(), theirs.memory_mb())
        row("load, vectors in binary", "s", load_s(ours, workload, True), load_s(theirs, workload, True))
        checked = compare_searches(ours, theirs, workload, options.queries)
        row("memory, full", "MB", ours.memory_mb(), theirs.memory_mb())
        row("memory, full, without mapped files", "MB", ours.anonymous_mb(), None)
        row("start and one search, full", "ms", start_ms(ours, query), start_ms(theirs, query))
        row("disk", "MB", ours.disk_mb(), theirs.disk_mb())
    if not options.binary_only:
        with new_servers(options.program) as (ours, theirs):
            row("load, vectors as numbers", "s", load_s(ours, workload, False), load_s(theirs, workload, False))
    print(f"\nAll {checked} exact searches by vector gave the notes and cosines that PostgreSQL gave.")


if __name__ == "__main__":
    main()
