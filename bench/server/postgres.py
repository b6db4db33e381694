"""PostgreSQL with pgvector and PostGIS as a contender: in one session, by a socket in its own directory."""
import dataclasses
import json
import os
import shutil
import struct
import subprocess
from collections.abc import Iterator
from pathlib import Path

from contender import LIMIT, Call, Contender, Hits, rfc3339
from trials import PEER_RECALL, Answers, recall, tune_ef
from workload import DIMENSIONS, Note, Query, as_numbers, skip

EPOCH_S = 946684800  # of its timestamps
TIMED_CALLS = 10  # to choose between two plans
SETTINGS = ["listen_addresses=", "shared_buffers=1GB", "maintenance_work_mem=512MB", "max_wal_size=16GB", "jit=off",
            "checkpoint_timeout=1d", "autovacuum=off", "max_parallel_workers_per_gather=0",
            "max_parallel_maintenance_workers=0", "lc_messages=C", "work_mem=64MB", "random_page_cost=1.1",
            "wal_level=minimal", "max_wal_senders=0"]

# Rows are kept whole and uncompressed, and indexes are built after the load: both are faster than the default.
TABLE = f"""
    CREATE EXTENSION IF NOT EXISTS vector; CREATE EXTENSION IF NOT EXISTS postgis;
    CREATE TABLE IF NOT EXISTS note(id text, text text, place geometry(Point, 4326), time timestamptz, tags jsonb,
        vector vector({DIMENSIONS}), words tsvector GENERATED ALWAYS AS (to_tsvector('english', text)) STORED)
        WITH (toast_tuple_target = 8160);"""
INDEXES = """
    ALTER TABLE note ADD PRIMARY KEY (id); CREATE INDEX ON note USING gin(words);
    CREATE INDEX ON note USING gist(place); CREATE INDEX ON note(time);
    CREATE INDEX ON note USING gin(tags jsonb_path_ops); ANALYZE note;"""
HALVES = f"vector::halfvec({DIMENSIONS})"
VERSIONS = """SELECT 'PostgreSQL ' || split_part(version(), ' ', 2) UNION ALL
    SELECT extname || ' ' || extversion FROM pg_extension WHERE extname <> 'plpgsql';"""


def quote(text: str) -> str:
    return "'" + text.replace("'", "''") + "'"


def text_row(note: Note) -> bytes:
    text = note.text.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r").replace("\t", "\\t")
    return "\t".join([note.id, text, f"SRID=4326;POINT({note.longitude} {note.latitude})", rfc3339(note.time_s),
                      json.dumps(note.tags), as_numbers(note.vector)]).encode() + b"\n"


def binary_row(note: Note) -> bytes:
    fields = [note.id.encode(), note.text.encode(),
              struct.pack("<BIIdd", 1, 0x20000001, 4326, note.longitude, note.latitude),  # EWKB
              struct.pack(">q", (note.time_s - EPOCH_S) * 1000000), b"\1" + json.dumps(note.tags).encode(),
              struct.pack(">hh", DIMENSIONS, 0) + note.vector.astype(">f4").tobytes()]
    return struct.pack(">h", len(fields)) + b"".join(struct.pack(">i", len(field)) + field for field in fields)


class Postgres(Contender):
    def __init__(self, directory: Path) -> None:
        if not shutil.which("initdb"):
            skip("PostgreSQL is not in PATH; set POSTGRES_BIN to the directory of its initdb")
        super().__init__(directory)
        self.session: subprocess.Popen[str] | None = None
        self.ef = 0
        self.parsed_texts: dict[str, str] = {}
        self.user = "nobody" if os.geteuid() == 0 else None  # it refuses to run as root
        if self.user:
            shutil.chown(directory, self.user)
        directory.chmod(0o700)
        if (directory / "data").exists():
            return
        subprocess.run(["initdb", "-D", "data", "-A", "trust", "-U", "bench", "-E", "UTF8", "--locale=C", "--no-sync"],
                       cwd=directory, user=self.user, stdout=subprocess.DEVNULL, check=True)

    def start(self) -> None:
        with self.log.open("w") as log:
            self.process = subprocess.Popen(
                ["postgres", "-D", "data", "-k", self.directory, *(f"--{setting}" for setting in SETTINGS)],
                cwd=self.directory, user=self.user, stderr=log)
        self.await_log(lambda log: "ready to accept connections" in log)
        self.session = subprocess.Popen(
            ["psql", "-XqAt", "-v", "ON_ERROR_STOP=1", "-h", self.directory, "-U", "bench", "postgres"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        if len(self.run("SELECT name FROM pg_available_extensions WHERE name IN ('vector', 'postgis');")) != 2:
            skip("this PostgreSQL lacks pgvector or PostGIS")
        self.run("SET client_min_messages = warning;" + TABLE)

    def stop(self) -> None:
        if self.session:
            self.session.communicate()
        self.session = None
        super().stop()

    def run(self, statements: str) -> list[str]:
        assert self.session and self.session.stdin and self.session.stdout
        print(statements, "\\echo .", sep="\n", file=self.session.stdin, flush=True)
        rows: list[str] = []
        for line in self.session.stdout:
            if line == ".\n":
                return rows
            rows.append(line.rstrip("\n"))
        raise SystemExit("psql has ended")

    def versions(self) -> str:
        return ", ".join(self.run(VERSIONS))

    def write_input(self, notes: Iterator[Note], is_binary: bool) -> None:
        with self.input.open("wb") as file:
            file.write(b"PGCOPY\n\xff\r\n\0" + bytes(8) if is_binary else b"")
            file.writelines(map(binary_row if is_binary else text_row, notes))
            file.write(b"\xff\xff" if is_binary else b"")

    def load(self, is_binary: bool) -> None:
        """A table that is truncated in the same transaction is filled without the write-ahead log."""
        copy = f"\\copy note FROM {quote(str(self.input))} (FREEZE, FORMAT {'binary' if is_binary else 'text'})"
        self.run(f"BEGIN; TRUNCATE note;\n{copy}\n{INDEXES} COMMIT;")

    def build_hnsw(self) -> None:
        """Without an iterative scan, a filter would leave few of the hits."""
        self.run(f"""SET maintenance_work_mem = '4GB'; SET hnsw.iterative_scan = relaxed_order;
            CREATE INDEX IF NOT EXISTS graph ON note USING hnsw(({HALVES}) halfvec_ip_ops)
                WITH (m = 32, ef_construction = 100); CHECKPOINT;""")

    def set_ef(self, ef: int) -> None:
        """Makes the planner take the HNSW index; 0 is for exact searches."""
        if ef != self.ef:
            self.run(f"SET hnsw.ef_search = {ef}; SET enable_sort = off;" if ef else "RESET enable_sort;")
        self.ef = ef

    def any_word_of(self, text: str) -> str:
        if text not in self.parsed_texts:
            words = self.run(f"SELECT replace(plainto_tsquery('english', {quote(text)})::text, '&', '|');")[0]
            self.parsed_texts[text] = f"{quote(words)}::tsquery"
        return self.parsed_texts[text]

    def search(self, query: Query) -> Hits:
        conditions = ["true"]
        if query.box:
            conditions.append(f"ST_Intersects(place, ST_MakeEnvelope({', '.join(map(str, query.box))}, 4326))")
        if query.period_s:
            conditions.append("time BETWEEN '{}' AND '{}'".format(*map(rfc3339, query.period_s)))
        if query.tag:
            conditions.append(f"tags @> '{json.dumps(dict([query.tag]))}'")
        if query.text:
            words = self.any_word_of(query.text)
            conditions.append(f"words @@ {words}")
            distance = f"-ts_rank(words, {words})"
        else:  # of unit vectors, the inner product is the cosine
            distance = f"{'vector' if query.is_exact else HALVES} <#> '{query.vector}'"
        # The subquery keeps to_json from being computed for each row that is ranked.
        rows = self.run(f"""SELECT id, -distance, to_json(text), time, tags FROM (
            SELECT id, {distance} AS distance, text, time, tags FROM note
            WHERE {' AND '.join(conditions)} ORDER BY distance LIMIT {LIMIT}) AS hit;""")
        return [(row.split("|")[0], float(row.split("|")[1])) for row in rows]


class Pgvector:
    """One kind of search by vector, with the settings that are best for its filter."""

    def __init__(self, postgres: Postgres) -> None:
        self.postgres, self.ef = postgres, 0

    def set_ef(self, ef: int) -> None:
        self.ef = ef

    def cost_s(self, ef: int, calls: list[Call]) -> float:
        self.ef, before_s = ef, self.postgres.processor_s()
        for call in calls[:TIMED_CALLS]:
            call()
        return self.postgres.processor_s() - before_s

    def tune(self, calls: list[Call], truth: Answers) -> str:
        """Chooses the HNSW index if it reaches the recall faster than an exact search, and names the choice."""
        exact_s, least_s = (min(self.cost_s(ef, calls) for _ in range(2)) for ef in (0, LIMIT))
        if least_s < exact_s:
            ef = tune_ef(self.set_ef, calls, truth)
            if recall([call() for call in calls], truth) >= PEER_RECALL and self.cost_s(ef, calls) < exact_s:
                return f"ef {ef}"
        self.ef = 0
        return "exact"

    def prepare(self, query: Query) -> Call:
        def call() -> list[str]:
            self.postgres.set_ef(self.ef)
            return [note for note, _ in self.postgres.search(dataclasses.replace(query, is_exact=not self.ef))]

        return call
