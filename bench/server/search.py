"""Measures the Memories Server's search beside indexes that are made for nothing else."""
import argparse
import contextlib
import functools
import json
import os
import shutil
import statistics
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from contender import Contender
from copies import COPIES, measure_recall, read_halves, variants
from libraries import Fts5, cached, scan, vector_of
from memories_server import MemoriesServer, line_of
from postgres import Pgvector, Postgres
from ranker import Ranker
from text_peers import Xapian
from trials import Answers, Trial, interleave, recall, tune_ef
from vector_peers import Faiss, Hnswlib
from workload import DIMENSIONS, STOP_WORDS, VERSION, Query, Workload, numpy

PARTS = ["vector", "filters", "exact", "text", "hybrid", "ratios", "start", "copies"]
QUERIES_MAX = 500
SCANNING_SHARE, FTS5_SHARE = 10, 25  # slow searches get one in so many of the queries
RESTARTS = 9
CHECK_BEGUN_S = 4  # so long after a start, the server has begun to verify its index; no metric tells of that
SMALL_SPACES = [200, 2000]  # notes
FILTERS: dict[str, dict[str, Any]] = {
    "in a period of 50 %": {"period": 0.5},
    "in a period of 10 %": {"period": 0.1},
    "in a box of 10 %": {"box": 0.1},
    "with a tag of 10 %": {"tag": "kind"},
    "with a tag of 10 %, near the query": {"tag": "own subject"},
    "with a tag of 10 %, far from the query": {"tag": "other subject"},
    "in a box of 1 %": {"box": 0.01},
    "in a period of 0.1 %": {"period": 0.001},
}

TRIVIAL, VECTOR, EXACT, TEXT = "a trivial request", "by vector, approximate", "by vector, exact", "by text"
HYBRID, EXACT_HYBRID = "hybrid, approximate", "hybrid, exact"
HNSWLIB = "by vector, hnswlib"
XAPIAN, FAISS = "by text, Xapian", "by vector, FAISS"
METHOD = """
CPU is the mean for a search, with a server's HTTP and its reading of ten notes, but without its client. Latencies
include the client, which is in Python. Libraries are called within that client, and give only ids."""


Searcher = Contender | Ranker | Hnswlib | Faiss | Fts5 | Xapian


def trial_of(contender: Searcher, queries: list[Query]) -> Trial:
    clock = contender.processor_s if isinstance(contender, Contender | Ranker) else time.thread_time
    return Trial(list(map(contender.prepare, queries)), clock)


def warm_up(searcher: MemoriesServer | Ranker) -> None:
    searcher.prepare(Query(text="ready"))()
    time.sleep(CHECK_BEGUN_S)
    searcher.settle()


def heading(*columns: str) -> None:
    print("\n|", " | ".join(columns), "|\n|---|" + "--:|" * (len(columns) - 1))


def row(*cells: str | float) -> None:
    print("|", " | ".join(cell if isinstance(cell, str) else f"{cell:,.0f}" if cell >= 99.5 else f"{cell:#.3g}"
                          for cell in cells), "|", flush=True)


@contextlib.contextmanager
def memory_samples(server: MemoriesServer) -> Iterator[list[float]]:
    """The kernel keeps a peak only of all resident memory, with mapped files."""
    samples, has_ended = [server.anonymous_mb()], threading.Event()

    def sample() -> None:
        while not has_ended.wait(0.02):
            samples.append(server.anonymous_mb())

    (thread := threading.Thread(target=sample)).start()
    try:
        yield samples
    finally:
        has_ended.set()
        thread.join()


def measure_loading(server: MemoriesServer, workload: Workload) -> None:
    print(f"loading {server.directory}", file=sys.stderr)
    began_s = time.perf_counter()
    with memory_samples(server) as samples:
        server.import_lines(line_of(note, True) for note in workload.notes())
        answered = time.perf_counter() - began_s, server.processor_s()
        server.search(Query(text="ready"))
        server.settle()
    heading("", "to the last answer, s", "CPU, s", "until it is idle, s", "CPU, s", "peak memory, MB", "disk, MB")
    row("loading", *answered, time.perf_counter() - began_s, server.processor_s(), max(samples), server.disk_mb())


def restart_ms(server: MemoriesServer, query: Query, *arguments: str) -> float:
    """From the signal that stops it to the first answer of its successor."""
    call, began_s = server.prepare(query), time.perf_counter()
    server.stop()
    server.start(*arguments)
    call()
    return (time.perf_counter() - began_s) * 1000


class Benchmark:
    def __init__(self, options: argparse.Namespace, stack: contextlib.ExitStack) -> None:
        self.options, self.stack = options, stack
        self.workload = Workload(options.notes, options.locomo)
        self.scratch = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="bench.")))
        os.chmod(self.scratch, 0o711)  # PostgreSQL may have another user
        self.vector_cache: Path = (options.cache or self.scratch).resolve() / f"v{VERSION}-{options.notes}"
        self.cache = self.vector_cache / ("locomo" if options.locomo else "zipf")
        self.cache.mkdir(parents=True, exist_ok=True)
        self.trials: dict[str, Trial] = {}
        self.truths: dict[str, Answers] = {}
        self.remarks: dict[str, str] = {}
        self.server = self.loaded(options.store or self.cache / "memories")

    # ---- Contenders ----

    def started(self, directory: Path, program: str | None = None) -> MemoriesServer:
        server = MemoriesServer(directory, program or self.options.program)
        self.stack.callback(server.stop)
        server.start()
        return server

    def loaded(self, directory: Path) -> MemoriesServer:
        if self.options.reload:
            shutil.rmtree(directory / "data", ignore_errors=True)
        server = self.started(directory)
        if not server.gauge("memories_notes"):
            measure_loading(server, self.workload)
        if server.gauge("memories_notes") != self.workload.count:
            raise SystemExit(f"{directory} has another number of notes; remove it, or say --reload")
        warm_up(server)
        return server

    def loaded_postgres(self) -> Postgres:
        postgres = Postgres(self.cache / "postgres")
        self.stack.callback(postgres.stop)
        postgres.start()
        if not postgres.run("SELECT 1 FROM note LIMIT 1;"):
            postgres.write_input(self.workload.notes(), True)
            postgres.load(True)
            postgres.input.unlink()
        postgres.build_hnsw()
        return postgres

    @functools.cached_property
    def faiss(self) -> tuple[Faiss, str]:
        """With the name of its best settings."""
        faiss = Faiss(self.workload, self.vector_cache)
        return faiss, faiss.tune(list(map(faiss.prepare, self.queries(vector=True))), self.truth())

    # ---- Searches ----

    def queries(self, share: int = 1, **kind: Any) -> list[Query]:
        return list(self.workload.queries(max(self.options.queries // share, 10), **kind))

    def truth(self, name: str = "") -> Answers:
        def build(path: Path) -> None:
            path.write_text(json.dumps(scan(self.workload, {
                name: list(self.workload.queries(QUERIES_MAX, vector=True, **FILTERS.get(name, {})))
                for name in ["", *FILTERS]})))

        return list(json.loads(cached(self.vector_cache / f"truth-{len(FILTERS)}.json", build).read_text())[name])

    def add(self, name: str, contender: Searcher, queries: list[Query], truth: Answers | None = None) -> None:
        self.trials[name] = trial_of(contender, queries)
        if truth:
            self.truths[name] = truth

    def add_pgvector(self, name: str, postgres: Postgres, queries: list[Query], truth: Answers) -> None:
        name, pgvector = f"{name}, pgvector", Pgvector(postgres)
        self.trials[name], self.truths[name] = Trial(list(map(pgvector.prepare, queries)), postgres.processor_s), truth
        self.remarks[name] = ", " + pgvector.tune(self.trials[name].calls, truth)

    def add_vector_trials(self, parts: set[str]) -> None:
        postgres = self.loaded_postgres() if self.options.pgvector else None
        if parts & {"vector", "hybrid"}:
            self.add(VECTOR, self.server, self.queries(vector=True, is_exact=False), self.truth())
        if "vector" in parts and not self.options.alone:
            hnswlib = Hnswlib(self.workload, self.vector_cache)
            self.add(HNSWLIB, hnswlib, self.queries(vector=True), self.truth())
            self.remarks[HNSWLIB] = f", ef {tune_ef(hnswlib.set_ef, self.trials[HNSWLIB].calls, self.truth())}"
            faiss, settings = self.faiss
            self.add(FAISS, faiss, self.queries(vector=True), self.truth())
            self.remarks[FAISS] = ", " + settings
        if postgres:
            self.add_pgvector("by vector", postgres, self.queries(vector=True), self.truth())
        for name, conditions in FILTERS.items() if "filters" in parts else []:
            queries = self.queries(vector=True, is_exact=False, **conditions)
            self.add(name, self.server, queries, self.truth(name))
            if postgres:
                self.add_pgvector(name, postgres, queries[:len(queries) // 10], self.truth(name))
        if parts & {"exact", "hybrid"}:
            self.add(EXACT, self.server, self.queries(SCANNING_SHARE, vector=True), self.truth())

    def add_text_trials(self, parts: set[str]) -> None:
        if parts & {"text", "hybrid"}:
            self.add(TEXT, self.server, self.queries(text=True))
        if "text" in parts:
            self.add("by text, with a tag of 10 %", self.server, self.queries(5, text=True, tag="kind"))
            self.add("by text, in a box of 1 %", self.server, self.queries(5, text=True, box=0.01))
        if "text" in parts and not self.options.alone:
            self.add(XAPIAN, Xapian(self.workload, self.cache / "xapian"), self.queries(text=True))
        if "text" in parts and self.options.fts5:
            fts5, whole = Fts5(self.workload, self.cache / "fts5.db"), self.queries(FTS5_SHARE, text=True)
            stripped = [Query(" ".join(word for word in str(query.text).split() if word.lower() not in STOP_WORDS))
                        for query in whole]
            for name, queries in ("whole queries", whole), ("without stop words", stripped):
                self.add(f"by text, {name}", self.server, queries)
                self.add(f"by text, {name}, FTS5", fts5, queries)
        if "hybrid" in parts:
            truth = [self.server.prepare(query)() for query in self.queries(4, text=True, vector=True)]
            self.add(HYBRID, self.server, self.queries(text=True, vector=True, is_exact=False), truth)
            self.add(EXACT_HYBRID, self.server, self.queries(SCANNING_SHARE, text=True, vector=True))

    def measure_searches(self, parts: set[str]) -> None:
        def trivial() -> list[str]:
            return [self.server.request("/healthz").decode()]

        self.trials[TRIVIAL] = Trial([trivial] * self.options.queries, self.server.processor_s)
        self.add_vector_trials(parts)
        self.add_text_trials(parts)
        with memory_samples(self.server) as samples:
            interleave(self.trials.values(), self.options.passes)
        recalls = {name: recall(self.trials[name].answers, truth) for name, truth in self.truths.items()}
        heading("", "queries", "CPU, ms", "median latency, ms", "95th percentile", "recall@10")
        for name, trial in self.trials.items():
            row(name + self.remarks.get(name, ""), str(len(trial.calls)), trial.cpu_ms(), trial.latency_ms(0.5),
                trial.latency_ms(0.95), f"{recalls[name]:.4f}" if name in recalls else "")
        print(METHOD)
        print(f"Memory without mapped files: {samples[0]:.0f} MB when idle, {max(samples):.0f} MB at the peak.")

    def measure_copies(self) -> None:
        generated = numpy.concatenate([self.workload.vectors(batch) for batch in self.workload.batches()])
        sets = {"generated": (generated, numpy.array([*map(vector_of, self.queries(vector=True))]))}
        for directory, dimensions in self.options.real:
            notes, queries = (read_halves(Path(directory), kind, int(dimensions)) for kind in ("notes", "questions"))
            sets[Path(directory).name] = notes, queries
        heading("recall@10 (notes)", "each vector once", f"{COPIES} copies", f"{COPIES} near copies")
        for name, (notes, queries) in sets.items():
            cells = []
            for vectors in variants(notes, self.options.notes):
                server = self.started(self.scratch / "copies")
                cells.append(f"{measure_recall(server, vectors, queries):.4f} ({len(vectors):,})")
                server.stop()
                shutil.rmtree(server.directory)
            row(name, *cells)

    # ---- Ratios ----

    def compare(self, name: str, trials: list[Trial], truths: list[Answers] | None = None) -> None:
        interleave(trials, self.options.passes)
        recalls = [f"{recall(trial.answers, truth):.4f}" for trial, truth in zip(trials, truths or [])] or ["", ""]
        own_ms, other_ms = (trial.cpu_ms() for trial in trials)
        row(name, own_ms, recalls[0], other_ms, recalls[1], f"{own_ms / other_ms:.2f}")

    def compare_small_space(self, count: int) -> None:
        workload, trials = Workload(count, self.options.locomo), []
        for name, program in ("own", self.options.program), ("release", self.options.release):
            server = self.started(self.scratch / f"{name}-{count}", program)
            server.import_lines(line_of(note, True) for note in workload.notes())
            warm_up(server)
            trials.append(trial_of(server, self.queries(text=True)))
        self.compare(f"by text in a space of {count:,} notes; the earlier release", trials)

    def measure_ratios(self) -> None:
        (faiss, settings), box = self.faiss, "in a box of 1 %"
        queries, truths = self.queries(vector=True, is_exact=False), [self.truth()] * 2
        heading("one search; the other", "CPU, ms", "recall@10", "the other's CPU, ms", "recall@10", "ratio")

        self.server.stop()
        ranker = Ranker(self.options.ranker, self.server.directory)
        with contextlib.closing(ranker):
            warm_up(ranker)
            self.compare("ranking by vector, without HTTP; FAISS",
                         [trial_of(ranker, queries), trial_of(faiss, queries)], truths)

        self.server.start()
        warm_up(self.server)
        self.compare("the whole request; FAISS", [trial_of(self.server, queries), trial_of(faiss, queries)], truths)
        in_box = self.queries(vector=True, is_exact=False, **FILTERS[box])
        self.compare(f"by vector {box}; no filter", [trial_of(self.server, in_box), trial_of(self.server, queries)],
                     [self.truth(box), self.truth()])
        for count in SMALL_SPACES if self.options.release else []:
            self.compare_small_space(count)
        print(f"\nThe searches of each row take turns. FAISS has {settings}.")

    # ---- Starting ----

    def measure_restarts(self) -> None:
        servers = self.server, self.started(self.scratch / "empty")
        kinds = {TEXT: self.queries(text=True), VECTOR: self.queries(vector=True, is_exact=False)}
        heading("from a stop's signal to the first answer, with cached files", "median, ms", "empty server, ms")
        ways: list[list[str]] = [[], ["--gateway"]] if shutil.which("haproxy") else [[]]
        for arguments in ways:
            way = "with its gateway" if arguments else "the bare server"
            for name, queries in kinds.items():
                times = [[restart_ms(server, query, *arguments) for server in servers] for query in queries[:RESTARTS]]
                row(f"{way}, {name}", *(statistics.median(column) for column in zip(*times)))


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="memories-server")
    parser.add_argument("--ranker", type=Path, help="built from rank.c")
    parser.add_argument("--release", help="memories-server of an earlier release, for the part `ratios`")
    parser.add_argument("--notes", type=int, default=200000)
    parser.add_argument("--queries", type=int, default=QUERIES_MAX, help="of the fast kinds; at most %(default)s")
    parser.add_argument("--passes", type=int, default=3, help="through the queries")
    parser.add_argument("--only", nargs="*", choices=PARTS, default=PARTS, help="without a part, it only loads")
    parser.add_argument("--locomo", type=Path, help="for real texts: has *.notes.jsonl and *.questions.jsonl")
    parser.add_argument("--alone", action="store_true", help="without hnswlib, FAISS and Xapian")
    parser.add_argument("--fts5", action="store_true", help="with SQLite's FTS5")
    parser.add_argument("--real", nargs=2, action="append", default=[], metavar=("DIRECTORY", "DIMENSIONS"),
                        help="for the part `copies`: has vectors of half floats in *.notes.f16 and *.questions.f16")
    parser.add_argument("--pgvector", action="store_true", help="with PostgreSQL, whose index takes minutes to build")
    parser.add_argument("--cache", type=Path, help="keeps the stores, the true answers and the others' indexes")
    parser.add_argument("--store", type=Path, help="a directory for this server, in place of that in the cache")
    parser.add_argument("--reload", action="store_true", help="deletes the cached store, to measure loading")
    options = parser.parse_args()
    if options.notes < 100 or options.passes < 1 or not 10 <= options.queries <= QUERIES_MAX:
        parser.error(f"it takes at least 100 notes, one pass, and 10 to {QUERIES_MAX} queries")
    if options.store and options.reload:
        parser.error("--reload deletes only the store in the cache; give --store a new directory")
    return options


def main() -> None:
    options = parse_options()
    print(f"{options.notes:,} notes of {DIMENSIONS} numbers, with {'real' if options.locomo else 'invented'} texts")
    with contextlib.ExitStack() as stack:
        benchmark = Benchmark(options, stack)
        if set(options.only) - {"ratios", "start", "copies"}:
            benchmark.measure_searches(set(options.only))
        if "ratios" in options.only and not options.alone:
            benchmark.measure_ratios()
        if "start" in options.only:
            benchmark.measure_restarts()
        if "copies" in options.only:
            benchmark.measure_copies()


if __name__ == "__main__":
    main()
