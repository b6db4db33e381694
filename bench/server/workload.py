"""The notes and queries of the benchmarks. They are the same in each run, and fewer notes are a prefix of more."""
import importlib
import json
import random
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NoReturn

VERSION = 1  # names the caches: raise it with each change to what is generated
BATCH_NOTES = 20000
SKIPPED = 77

# Vectors lie around the centres of topics, further from these than the centres are from the origin, so the clusters
# overlap. As with real models, a few directions have most of the variance, and all vectors have one in common.
DIMENSIONS = 384
MAIN_DIRECTIONS = 64
TOPICS = 1000
SPREAD, TOPIC_NOISE, NOTE_NOISE, COMMON = 1.22, 0.5, 0.6, 0.8  # lengths, where the main part of a centre has 1

STOP_WORDS = "the i to and a it you of that is for my in with so was have on what we".split()
VOCABULARY = 50000
TOPIC_WORDS, TOPICAL_SHARE = 50, 0.1
NOTE_WORDS, QUERY_WORDS = (10, 80), (5, 13)

TAG_VALUES = 10
YEAR_BEGINS_S = 1735689600  # 2025
YEAR_S = 365 * 86400
SIDE_DEGREES = 10.0  # of the square in which the notes lie


def skip(reason: str) -> NoReturn:
    print("skipped:", reason)
    raise SystemExit(SKIPPED)


def require(module: str) -> Any:
    try:
        return importlib.import_module(module)
    except ImportError:
        skip(f"Python has no {module}: apt-get install python3-{module}")


numpy = require("numpy")
Array = Any


@dataclass
class Note:
    id: str
    text: str
    longitude: float
    latitude: float
    time_s: int
    tags: dict[str, str]
    vector: Array


@dataclass
class Query:
    text: str | None = None
    vector: str | None = None  # a JSON array
    box: tuple[float, float, float, float] | None = None
    period_s: tuple[int, int] | None = None
    tag: tuple[str, str] | None = None
    is_exact: bool = True


@dataclass
class Batch:
    """Notes in a row, as columns. Their texts and vectors are generated on demand."""
    first: int
    count: int
    topics: Array
    longitudes: Array
    latitudes: Array
    times_s: Array
    tags: dict[str, Array]


def note_id(number: int) -> str:
    return f"note-{number}"


def as_numbers(vector: Array) -> str:
    return "[" + ("%.9g," * len(vector) % tuple(vector.tolist()))[:-1] + "]"


def seeded(*seed: int) -> Any:
    return numpy.random.default_rng(seed)


def zipf(chance: Any, choices: int, count: int) -> Array:
    """Ranks from 0, each about as frequent as 1 / (rank + 1)."""
    return (((2 * choices + 1) ** chance.random(count) - 1) / 2).astype(int)


def read_member(directory: Path, pattern: str, member: str) -> list[str]:
    return [json.loads(line)[member] for path in sorted(directory.glob(pattern))
            for line in path.read_text().splitlines()]


class Topics:
    """What notes and queries are about. It shows in their vectors, and in some of their words."""

    def __init__(self) -> None:
        chance, letters = seeded(1), random.Random(1)
        deviations = (numpy.arange(MAIN_DIRECTIONS) + 8) ** -0.5
        axes = numpy.linalg.qr(chance.standard_normal((DIMENSIONS, MAIN_DIRECTIONS)))[0]
        self.directions = (axes * deviations / numpy.linalg.norm(deviations)).T.astype("f4")
        positions = chance.standard_normal((TOPICS, MAIN_DIRECTIONS))
        rest = TOPIC_NOISE * chance.standard_normal((TOPICS, DIMENSIONS)) + COMMON * chance.standard_normal(DIMENSIONS)
        self.centres = (positions @ self.directions + rest / DIMENSIONS ** 0.5).astype("f4")
        self.subjects = positions[:, :TAG_VALUES].argmax(axis=1)  # topics that lie on the same side
        self.sizes = (numpy.arange(TOPICS) + 20) ** -0.5
        invented = ["".join(letters.choices("bcdfghklmnprtaeiou", k=letters.randint(4, 9))) for _ in range(VOCABULARY)]
        self.vocabulary = numpy.array(STOP_WORDS + invented, dtype=object)
        self.words = chance.integers(VOCABULARY // 100, VOCABULARY // 5, (TOPICS, TOPIC_WORDS))

    def choose(self, chance: Any, count: int) -> Array:
        return chance.choice(TOPICS, count, p=self.sizes / self.sizes.sum())

    def vectors(self, chance: Any, topics: Array) -> Array:
        vectors = chance.random((len(topics), DIMENSIONS), dtype="f4")
        vectors -= 0.5
        vectors *= NOTE_NOISE * (12 / DIMENSIONS) ** 0.5
        vectors += SPREAD * chance.standard_normal((len(topics), MAIN_DIRECTIONS), dtype="f4") @ self.directions
        vectors += self.centres[topics]
        vectors /= numpy.sqrt(numpy.einsum("ij,ij->i", vectors, vectors))[:, None]
        return vectors

    def texts(self, chance: Any, topics: Array, words: tuple[int, int]) -> list[str]:
        lengths = chance.integers(*words, len(topics), endpoint=True)
        ranks = zipf(chance, VOCABULARY, lengths.sum())
        topical = numpy.flatnonzero(chance.random(len(ranks)) < TOPICAL_SHARE)
        ranks[topical] = self.words[topics.repeat(lengths)[topical], zipf(chance, TOPIC_WORDS, len(topical))]
        chosen, ends = self.vocabulary[ranks].tolist(), lengths.cumsum().tolist()
        return [" ".join(chosen[begin:end]) for begin, end in zip([0] + ends, ends)]


class Workload:
    """With LoCoMo's conversations, a note is two of their turns and a query one of their questions."""

    def __init__(self, count: int, locomo: Path | None) -> None:
        self.count = count
        self.topics = Topics()
        self.turns = read_member(locomo, "*.notes.jsonl", "text") if locomo else []
        self.questions = read_member(locomo, "*.questions.jsonl", "query") if locomo else []
        if locomo and not (self.turns and self.questions):
            raise SystemExit(f"{locomo} has no *.notes.jsonl, or no *.questions.jsonl")

    def batches(self) -> Iterator[Batch]:
        for first in range(0, self.count, BATCH_NOTES):
            chance = seeded(2, first)
            topics = self.topics.choose(chance, BATCH_NOTES)
            longitudes, latitudes = chance.uniform(0, SIDE_DEGREES, (2, BATCH_NOTES)).round(6)
            yield Batch(first, min(BATCH_NOTES, self.count - first), topics, longitudes, latitudes,
                        YEAR_BEGINS_S + chance.integers(0, YEAR_S, BATCH_NOTES),
                        {"kind": chance.integers(0, TAG_VALUES, BATCH_NOTES), "subject": self.topics.subjects[topics]})

    def vectors(self, batch: Batch) -> Array:
        return self.topics.vectors(seeded(3, batch.first), batch.topics)[:batch.count]

    def texts(self, batch: Batch) -> list[str]:
        if self.turns:
            chance = random.Random(batch.first)
            return [" ".join(chance.choices(self.turns, k=2)) for _ in range(batch.count)]
        return self.topics.texts(seeded(4, batch.first), batch.topics, NOTE_WORDS)[:batch.count]

    def notes(self) -> Iterator[Note]:
        for batch in self.batches():
            tags = zip(*(map(str, values.tolist()) for values in batch.tags.values()))
            yield from map(Note, map(note_id, range(batch.first, self.count)), self.texts(batch),
                           batch.longitudes.tolist(), batch.latitudes.tolist(), batch.times_s.tolist(),
                           (dict(zip(batch.tags, values)) for values in tags), self.vectors(batch))

    def queries(self, count: int, *, text: bool = False, vector: bool = False, box: float = 0, period: float = 0,
                tag: str = "", is_exact: bool = True) -> Iterator[Query]:
        """They are drawn as notes are, but are none of these. The nth has the same text and vector under any filter.

        `box` and `period` are the shares of the notes that pass. A tenth passes a `tag`: "kind" is independent of the
        vectors, "own subject" has most of the nearest, and "other subject" hardly any.
        """
        side, length_s = SIDE_DEGREES * box ** 0.5, int(YEAR_S * period)
        for number in range(count):
            chance = random.Random(number)
            topic = self.topics.choose(seeded(5, number), 1)
            west, south = chance.uniform(0, SIDE_DEGREES - side), chance.uniform(0, SIDE_DEGREES - side)
            begins_s = YEAR_BEGINS_S + chance.randrange(YEAR_S - length_s)
            subject = self.topics.subjects[topic[0]]
            tags = {"": None, "kind": ("kind", str(chance.randrange(TAG_VALUES))),
                    "own subject": ("subject", str(subject)),
                    "other subject": ("subject", str((subject + chance.randrange(1, TAG_VALUES)) % TAG_VALUES))}
            texts = self.questions or self.topics.texts(seeded(6, number), topic, QUERY_WORDS)
            yield Query(texts[seeded(8, number).integers(len(texts))] if text else None,
                        as_numbers(self.topics.vectors(seeded(7, number), topic)[0]) if vector else None,
                        (west, south, west + side, south + side) if box else None,
                        (begins_s, begins_s + length_s) if period else None, tags[tag], is_exact)
