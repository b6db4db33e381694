"""The recall of approximate search in a set of vectors: as it is, and with copies of each vector."""
import base64
import json
from collections.abc import Iterator
from pathlib import Path

from contender import LIMIT
from memories_server import MemoriesServer
from workload import Array, Query, as_numbers, numpy, seeded

COPIES = 12
NEAR_NOISE = 0.14  # two near copies have a cosine of 0.98
TIE = 1e-6


def unit(vectors: Array) -> Array:
    return vectors / numpy.linalg.norm(vectors, axis=1, keepdims=True)


def read_halves(directory: Path, kind: str, dimensions: int) -> Array:
    files = [numpy.fromfile(path, "<f2") for path in sorted(directory.glob(f"*.{kind}.f16"))]
    if not files:
        raise SystemExit(f"{directory} has no *.{kind}.f16")
    return unit(numpy.concatenate(files).astype("f4").reshape(-1, dimensions))


def variants(vectors: Array, notes_max: int) -> Iterator[Array]:
    """The vectors themselves, copies, and near copies."""
    chance = seeded(9)
    yield vectors[:notes_max]
    yield (copies := chance.permutation(vectors[:notes_max // COPIES].repeat(COPIES, axis=0)))
    yield unit(copies + NEAR_NOISE * unit(chance.standard_normal(copies.shape, dtype="f4")))


def measure_recall(server: MemoriesServer, vectors: Array, queries: Array) -> float:
    """Loads an empty server. A hit counts if its cosine is at least that of the true tenth."""
    server.import_lines(json.dumps({"text": "", "vector": base64.b64encode(vector.astype("<f4")).decode()}).encode()
                        + b"\n" for vector in vectors)
    server.search(Query(text="ready"))
    server.settle()
    found = 0
    for query, cosines in zip(queries, queries @ vectors.T):
        tenth = float(numpy.partition(cosines, -LIMIT)[-LIMIT])
        hits = server.search(Query(vector=as_numbers(query), is_exact=False))
        found += sum(score >= tenth - TIE for _, score in hits)
    return found / (LIMIT * len(queries))
