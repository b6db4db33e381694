"""The libraries for approximate vector search, each at its best: hnswlib and FAISS."""
import ctypes
import os
import subprocess
import sys
import tempfile
import time
from ctypes import c_char_p, c_size_t, c_void_p
from pathlib import Path
from typing import Any

from contender import LIMIT, Call
from libraries import cached, vector_of
from trials import PEER_RECALL, Answers, Trial, interleave, recall, tune_ef
from workload import DIMENSIONS, Query, Workload, note_id, numpy, require, skip

HNSW_M, HNSW_EF_CONSTRUCTION = 32, 100

# Fast scans of 4-bit codes, whose best hits are ranked again by their floats.
FAISS_INDEXES = ["IVF{lists},PQ192x4fs", "PCAR128,IVF{lists},PQ64x4fs", "PCAR128,IVF{lists},PQ128x4fs"]
FAISS_RERANKED = [5, 10, 20]  # times the limit
FAISS_TRAINED_PER_LIST = 40
FAISS_TIMED_PASSES = 3


class Hnswlib:
    def __init__(self, workload: Workload, directory: Path) -> None:
        self.workload, self.ef = workload, LIMIT
        with tempfile.NamedTemporaryFile(suffix=".so") as file:
            subprocess.run(["c++", "-O3", "-march=native", "-shared", "-fPIC", "-o", file.name,
                            Path(__file__).with_name("hnsw.cpp")], check=True)
            self.library = library = ctypes.CDLL(file.name)
        library.hnsw_new.restype = library.hnsw_load.restype = c_void_p
        library.hnsw_new.argtypes = [c_size_t] * 4
        library.hnsw_load.argtypes = [c_size_t, c_char_p]
        library.hnsw_add.argtypes = [c_void_p, c_void_p, c_size_t]
        library.hnsw_save_and_free.argtypes = [c_void_p, c_char_p]
        library.hnsw_search.argtypes = [c_void_p, c_void_p, c_size_t, c_size_t, c_void_p]
        self.graph = library.hnsw_load(DIMENSIONS, bytes(cached(directory / f"hnswlib-{HNSW_M}", self.build)))

    def build(self, path: Path) -> None:
        """In one thread: more would give another graph each time."""
        graph = self.library.hnsw_new(DIMENSIONS, self.workload.count, HNSW_M, HNSW_EF_CONSTRUCTION)
        for batch in self.workload.batches():
            for label, vector in enumerate(self.workload.vectors(batch), batch.first):
                self.library.hnsw_add(graph, vector.tobytes(), label)
        self.library.hnsw_save_and_free(graph, bytes(path))

    def set_ef(self, ef: int) -> None:
        self.ef = ef

    def prepare(self, query: Query) -> Call:
        vector, labels = vector_of(query).tobytes(), (c_size_t * LIMIT)()

        def call() -> list[str]:
            self.library.hnsw_search(self.graph, vector, self.ef, LIMIT, labels)
            return list(map(note_id, labels))

        return call


class Faiss:
    def __init__(self, workload: Workload, directory: Path) -> None:
        self.workload, self.directory = workload, directory
        sys.path[:0] = filter(None, [os.environ.get("FAISS_PATH")])
        self.faiss = require("faiss")
        if "GENERIC" in self.faiss.get_compile_options():
            skip("this FAISS was built without vector instructions; bench/search.sh names one that has them")
        self.faiss.omp_set_num_threads(1)
        self.lists = 2 ** round(numpy.log2(4 * workload.count ** 0.5))
        self.floats = self.faiss.IndexFlatL2(DIMENSIONS)
        for batch in workload.batches():
            self.floats.add(workload.vectors(batch))
        self.index: Any = None

    def built(self, description: str) -> Any:
        def build(path: Path) -> None:
            index = self.faiss.index_factory(DIMENSIONS, description)
            index.train(self.floats.reconstruct_n(0, min(self.workload.count, FAISS_TRAINED_PER_LIST * self.lists)))
            for batch in self.workload.batches():
                index.add(self.floats.reconstruct_n(batch.first, batch.count))
            self.faiss.write_index(index, str(path))

        return self.faiss.read_index(str(cached(self.directory / f"{description}.faiss", build)))

    def use(self, index: Any, reranked: int) -> None:
        self.index = self.faiss.IndexRefine(index, self.floats)
        self.index.k_factor = reranked

    def set_probes(self, probes: int) -> None:
        self.faiss.ParameterSpace().set_index_parameter(self.index, "nprobe", probes)

    def tune(self, calls: list[Call], truth: Answers) -> str:
        """Chooses the fastest index and settings that reach the recall, and names them."""
        choices = []
        for description in (pattern.format(lists=self.lists) for pattern in FAISS_INDEXES):
            index = self.built(description)
            for reranked in FAISS_RERANKED:
                self.use(index, reranked)
                probes = tune_ef(self.set_probes, calls, truth)
                trial = Trial(calls, time.thread_time)
                interleave([trial], FAISS_TIMED_PASSES)
                cpu_ms = trial.cpu_ms()
                if recall(trial.answers, truth) >= PEER_RECALL:
                    print(f"{description}, k_factor {reranked}, nprobe {probes}: {cpu_ms:.2f} ms", file=sys.stderr)
                    choices.append((cpu_ms, description, reranked, probes))
        if not choices:
            raise SystemExit(f"none of FAISS's indexes reaches a recall of {PEER_RECALL}")
        _, description, reranked, probes = min(choices)
        self.use(self.built(description), reranked)
        self.set_probes(probes)
        return f"{description}, k_factor {reranked}, nprobe {probes}"

    def prepare(self, query: Query) -> Call:
        vector = vector_of(query)[None]
        return lambda: list(map(note_id, self.index.search(vector, LIMIT)[1][0].tolist()))
