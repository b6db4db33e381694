"""How often a whole question finds the note with its answer, in the Memories Server and in Xapian.

Each data set is cut in two by its articles: one half is for tuning, the other is held out. A note is a sentence or a
paragraph. Notes are shuffled, so that their neighbours give no hint.
"""
import argparse
import itertools
import json
import random
import re
import statistics
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from contender import LIMIT
from memories_server import MemoriesServer
from text_peers import stop_words
from workload import require

SENTENCE = re.compile(r".+?(?:[。！？]+|(?<=[^\W\d]{2})[.!?]\s+|$)", re.DOTALL)
STEMMERS = {"de": "german", "en": "english", "es": "spanish", "ru": "russian", "tr": "turkish"}
BM25_PARAMETERS = list(itertools.product((0.3, 0.5, 0.9, 1.2), (0.3, 0.5, 0.75, 1)))  # k1 and b

Search = Callable[[str], list[int]]


@dataclass
class Half:
    notes: list[str]
    questions: list[tuple[str, int]]  # each with the index of the note that has its answer


def read_half(path: Path, is_held_out: bool, unit: str, questions_max: int) -> Half:
    notes: set[str] = set()
    questions = []
    for article in json.loads(path.read_text())["data"][is_held_out::2]:
        for paragraph in article["paragraphs"]:
            text = paragraph["context"]
            pieces = list(re.finditer(SENTENCE if unit == "sentence" else "(?s).+", text))
            notes.update(piece[0] for piece in pieces)
            for question in paragraph["qas"]:
                start = question["answers"][0]["answer_start"]
                questions += [(question["question"], piece[0]) for piece in pieces
                              if piece.start() <= start < piece.end()]

    chance = random.Random(1)
    shuffled = chance.sample(sorted(notes), len(notes))
    indexes = {note: index for index, note in enumerate(shuffled)}
    sample = chance.sample(questions, min(questions_max, len(questions)))
    return Half(shuffled, [(question, indexes[note]) for question, note in sample])


def measure(half: Half, search: Search) -> tuple[float, float, float]:
    """Recall at 1 and at 10, and the mean reciprocal rank within the first 10."""
    reciprocals = []
    for question, answer in half.questions:
        hits = search(question)
        reciprocals.append(1 / (1 + hits.index(answer)) if answer in hits else 0)
    return (statistics.mean(each == 1 for each in reciprocals), statistics.mean(each > 0 for each in reciprocals),
            statistics.mean(reciprocals))


def load_server(server: MemoriesServer, space: str, half: Half) -> Search:
    lines = (json.dumps({"id": str(index), "text": note}) for index, note in enumerate(half.notes))
    server.request(f"/v1/memories?space={space}", "\n".join(lines).encode(), "application/x-ndjson")

    def search(question: str) -> list[int]:
        answer = server.request(f"/v1/search?space={space}", json.dumps({"query": question, "limit": LIMIT}).encode())
        return [int(hit["id"]) for hit in json.loads(answer)["memories"]]

    return search


class Xapian:
    """With characters and their pairs for Chinese, Japanese and Korean, or with a stemmer and its stop words."""

    def __init__(self, half: Half, language: str | None, directory: Path) -> None:
        self.xapian = xapian = require("xapian")
        self.splitter = xapian.TermGenerator()
        self.splitter.set_flags(xapian.TermGenerator.FLAG_CJK_NGRAM)
        self.stopper = xapian.SimpleStopper()
        if language:
            for word in stop_words(language):
                self.stopper.add(word)
            self.splitter.set_stemmer(xapian.Stem(language))
            self.splitter.set_stemming_strategy(xapian.TermGenerator.STEM_ALL)
            self.splitter.set_stopper(self.stopper)
            self.splitter.set_stopper_strategy(xapian.TermGenerator.STOP_ALL)

        self.database = xapian.WritableDatabase(str(directory), xapian.DB_CREATE_OR_OVERWRITE | xapian.DB_NO_SYNC)
        for note in half.notes:
            self.split(note)
            self.database.add_document(self.splitter.get_document())
        self.database.commit()

    def split(self, text: str) -> None:
        self.splitter.set_document(self.xapian.Document())
        self.splitter.index_text_without_positions(text)

    def searcher(self, k1: float, b: float) -> Search:
        enquire = self.xapian.Enquire(self.database)
        enquire.set_weighting_scheme(self.xapian.BM25Weight(k1, 0, 1, b, 0.5))

        def search(question: str) -> list[int]:
            self.split(question)
            terms = [item.term for item in self.splitter.get_document()]
            enquire.set_query(self.xapian.Query(self.xapian.Query.OP_OR, terms))
            return [hit.docid - 1 for hit in enquire.get_mset(0, LIMIT)]

        return search


def tune_xapian(half: Half, language: str | None, directory: Path) -> tuple[float, float]:
    xapian = Xapian(half, language, directory)
    return max(BM25_PARAMETERS, key=lambda parameters: measure(half, xapian.searcher(*parameters))[-1])


def report(name: str, half: Half, search: Search) -> None:
    at_1, at_10, reciprocal = measure(half, search)
    print(f"  {name:24} recall@1 {at_1:.3f}  recall@10 {at_10:.3f}  MRR@10 {reciprocal:.3f}", flush=True)


def compare(server: MemoriesServer, path: Path, unit: str, options: argparse.Namespace) -> None:
    half = read_half(path, not options.tuning, unit, options.questions)
    print(f"{path.name}: {len(half.questions)} questions, {len(half.notes)} {unit}s")
    report("memories", half, load_server(server, re.sub(r"\W", "-", f"{path.stem}-{unit}".lower()), half))
    if options.no_xapian:
        return

    language = STEMMERS.get(path.stem.rpartition(".")[2])
    k1, b = tune_xapian(read_half(path, False, unit, options.questions), language, server.directory / "tuning")
    report(f"Xapian, k1={k1} b={b}", half, Xapian(half, language, server.directory / "xapian").searcher(k1, b))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("directory", type=Path, help="with NAME.json; NAME.de.json gets Xapian's German stemmer")
    parser.add_argument("--questions", type=int, default=1500, help="at most, of each half")
    parser.add_argument("--unit", choices=["sentence", "paragraph"], help="only notes of this size")
    parser.add_argument("--tuning", action="store_true", help="report the half that is for tuning")
    parser.add_argument("--no-xapian", action="store_true")
    options = parser.parse_args()

    with tempfile.TemporaryDirectory() as directory:
        server = MemoriesServer(Path(directory), options.program)
        server.start()
        try:
            for path in sorted(options.directory.glob("*.json")):
                for unit in [options.unit] if options.unit else ["sentence", "paragraph"]:
                    compare(server, path, unit, options)
        finally:
            server.stop()


if __name__ == "__main__":
    main()
