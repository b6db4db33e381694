"""The notes and queries of the benchmark. They are the same in each run."""
import base64
import itertools
import json
import random
import struct
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

DIMENSIONS = 384
PIECES = 8  # a vector is put together from pieces that were formatted once, so that a million take seconds
PIECE_CHOICES = 4096
TAG_VALUES = 10
YEAR_BEGINS_S = 1735689600  # 2025
YEAR_S = 365 * 86400
SIDE_DEGREES = 10.0  # of the square in which the notes lie


@dataclass
class Piece:
    numbers: str
    base64: str
    big_endian: bytes


@dataclass
class Note:
    id: str
    text: str
    longitude: float
    latitude: float
    time_s: int
    tag: str
    pieces: list[Piece]


@dataclass
class Query:
    text: str | None = None
    vector: str | None = None  # a JSON array
    box: tuple[float, float, float, float] | None = None
    period_s: tuple[int, int] | None = None
    tag: str | None = None


def as_numbers(pieces: list[Piece]) -> str:
    return "[" + ",".join(piece.numbers for piece in pieces) + "]"


def make_pieces(chance: random.Random) -> list[Piece]:
    """As with real models, the numbers differ in their spread, and all vectors have a direction in common."""
    count = DIMENSIONS // PIECES
    shapes = [(chance.gauss(0, 0.025), chance.uniform(0.025, 0.065)) for _ in range(count)]
    pieces = []
    for _ in range(PIECE_CHOICES):
        packed = struct.pack(f"<{count}f", *(chance.gauss(*shape) for shape in shapes))
        values = struct.unpack(f"<{count}f", packed)
        pieces.append(Piece(",".join(f"{value:.9g}" for value in values), base64.b64encode(packed).decode(),
                            struct.pack(f">{count}f", *values)))
    return pieces


def invent_sentences(chance: random.Random, count: int, words: int) -> list[str]:
    """Words by Zipf's law, of which the most frequent are stop words."""
    vocabulary = "the i to and a it you of that is for my in with so was have on what we".split()
    vocabulary += ["".join(chance.choices("bcdfghklmnprtaeiou", k=chance.randint(4, 9))) for _ in range(10000)]
    weights = list(itertools.accumulate(1 / rank for rank in range(1, len(vocabulary) + 1)))
    return [" ".join(chance.choices(vocabulary, cum_weights=weights, k=words)) for _ in range(count)]


def read_member(directory: Path, pattern: str, member: str) -> list[str]:
    return [json.loads(line)[member] for path in sorted(directory.glob(pattern))
            for line in path.read_text().splitlines()]


class Workload:
    """With LoCoMo's conversations, a note is two of their turns and a query one of their questions."""

    def __init__(self, count: int, locomo: Path | None) -> None:
        self.count = count
        chance = random.Random(1)
        self.pieces = [make_pieces(chance) for _ in range(PIECES)]
        if locomo:
            self.sentences = read_member(locomo, "*.notes.jsonl", "text")
            self.questions = read_member(locomo, "*.questions.jsonl", "query")
        else:
            self.sentences = invent_sentences(random.Random(2), 3000, 27)
            self.questions = invent_sentences(random.Random(2), 800, 9)

    def vector(self, chance: random.Random) -> list[Piece]:
        return [chance.choice(choices) for choices in self.pieces]

    def notes(self) -> Iterator[Note]:
        chance = random.Random(3)
        for number in range(self.count):
            yield Note(f"note-{number}", " ".join(chance.choices(self.sentences, k=2)),
                       round(chance.uniform(0, SIDE_DEGREES), 6), round(chance.uniform(0, SIDE_DEGREES), 6),
                       YEAR_BEGINS_S + chance.randrange(YEAR_S), str(chance.randrange(TAG_VALUES)), self.vector(chance))

    def queries(self, count: int, *, text: bool = False, vector: bool = False, box: float = 0, period: float = 0,
                tag: bool = False) -> Iterator[Query]:
        """`box` and `period` are the shares of the notes that pass."""
        chance = random.Random(4)
        side, length_s = SIDE_DEGREES * box ** 0.5, int(YEAR_S * period)
        for _ in range(count):
            west, south = chance.uniform(0, SIDE_DEGREES - side), chance.uniform(0, SIDE_DEGREES - side)
            begins_s = YEAR_BEGINS_S + chance.randrange(YEAR_S - length_s)
            yield Query(chance.choice(self.questions) if text else None,
                        as_numbers(self.vector(chance)) if vector else None,
                        (west, south, west + side, south + side) if box else None,
                        (begins_s, begins_s + length_s) if period else None,
                        str(chance.randrange(TAG_VALUES)) if tag else None)
