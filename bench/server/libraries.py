"""The yardsticks that run within the benchmark's process: a plain scan and SQLite's FTS5."""
import contextlib
import json
import re
import sqlite3
import sys
from collections.abc import Callable
from pathlib import Path

from contender import LIMIT, Call
from workload import Array, Batch, Query, Workload, note_id, numpy


def cached(path: Path, build: Callable[[Path], object]) -> Path:
    """The file gets its name when it is complete."""
    if not path.exists():
        print(f"building {path}", file=sys.stderr)
        partial = path.with_suffix(".partial")
        partial.unlink(missing_ok=True)
        build(partial)
        partial.rename(path)
    return path


def vector_of(query: Query) -> Array:
    assert query.vector
    return numpy.array(json.loads(query.vector), dtype="f4")


def passing(query: Query, batch: Batch, rows: Array) -> Array:
    def within(column: Array, low: float, high: float) -> Array:
        return rows[(column[rows] >= low) & (column[rows] <= high)]

    if query.tag:
        rows = rows[batch.tags[query.tag[0]][rows] == int(query.tag[1])]
    if query.period_s:
        rows = within(batch.times_s, *query.period_s)
    if query.box:
        rows = within(batch.longitudes, query.box[0], query.box[2])
        rows = within(batch.latitudes, query.box[1], query.box[3])
    return rows


def scan(workload: Workload, kinds: dict[str, list[Query]]) -> dict[str, list[list[str]]]:
    """The true nearest notes of each query. The kinds differ only in their filters, so one pass serves all."""
    vectors = numpy.array([vector_of(query) for query in next(iter(kinds.values()))])
    nearest: dict[str, list[list[tuple[float, int]]]] = {name: [[] for _ in vectors] for name in kinds}
    for batch in workload.batches():
        for i, cosines in enumerate(vectors @ workload.vectors(batch).T):
            for name, queries in kinds.items():
                best = nearest[name][i]
                rows = passing(queries[i], batch, (cosines > (best[-1][0] if len(best) == LIMIT else -2)).nonzero()[0])
                if len(rows) > LIMIT:
                    rows = rows[cosines[rows].argpartition(-LIMIT)[-LIMIT:]]
                best.extend(zip(cosines[rows].tolist(), (batch.first + rows).tolist()))
                best[:] = sorted(best, reverse=True)[:LIMIT]
    return {name: [[note_id(number) for _, number in best] for best in nearest[name]] for name in kinds}


class Fts5:
    """At its best: merged into one tree, mapped, and without the texts."""

    def __init__(self, workload: Workload, path: Path) -> None:
        self.workload = workload
        self.database = sqlite3.connect(cached(path, self.build))
        self.database.execute(f"PRAGMA mmap_size = {path.stat().st_size}")

    def build(self, path: Path) -> None:
        with contextlib.closing(sqlite3.connect(path)) as database, database:
            database.executescript("""PRAGMA journal_mode = OFF;
                CREATE VIRTUAL TABLE note USING fts5(text, content = '', tokenize = porter);
                INSERT INTO note(note, rank) VALUES('hashsize', 64 << 20)""")
            for batch in self.workload.batches():
                database.executemany("INSERT INTO note(rowid, text) VALUES(?, ?)",
                                     enumerate(self.workload.texts(batch), batch.first))
            database.execute("INSERT INTO note(note) VALUES('optimize')")

    def prepare(self, query: Query) -> Call:
        words = " OR ".join(f'"{word}"' for word in sorted(set(re.findall(r"\w+", (query.text or "").lower()))))
        sql = f"SELECT rowid FROM note WHERE note MATCH ? ORDER BY bm25(note) LIMIT {LIMIT}"
        return lambda: [note_id(number) for number, in self.database.execute(sql, [words or '""'])]
