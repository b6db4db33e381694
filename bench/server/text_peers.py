"""Xapian as a yardstick for full-text search. It runs within the benchmark's process."""
import os
import re
import tempfile
from pathlib import Path

from contender import LIMIT, Call
from libraries import cached
from workload import Query, Workload, note_id, require

K1, B = 0.9, 0.3  # the server's parameters of BM25
FLUSHED_NOTES = 200000


def stop_words(language: str = "english") -> list[str]:
    """The server's."""
    source = (Path(__file__).parents[2] / "server/words/languages.c").read_text()
    listed = source.split(f'.name = "{language}"')[1].split(".stop_words =")[1].split(",")[0]
    return "".join(re.findall(r'"(.*)"', listed)).split()


class Xapian:
    """At its best: compacted, without positions, texts and stop words, and with queries that are parsed beforehand."""

    def __init__(self, workload: Workload, path: Path) -> None:
        self.workload = workload
        self.xapian = xapian = require("xapian")
        self.stopper = xapian.SimpleStopper()
        for word in stop_words():
            self.stopper.add(word)
        self.splitter = xapian.TermGenerator()
        self.splitter.set_stemmer(xapian.Stem("english"))
        self.splitter.set_stemming_strategy(xapian.TermGenerator.STEM_ALL)
        self.splitter.set_stopper(self.stopper)
        self.splitter.set_stopper_strategy(xapian.TermGenerator.STOP_ALL)
        self.enquire = xapian.Enquire(xapian.Database(str(cached(path, self.build))))
        self.enquire.set_weighting_scheme(xapian.BM25Weight(K1, 0, 1, B, 0.5))
        self.enquire.set_docid_order(xapian.Enquire.DONT_CARE)

    def split(self, text: str) -> None:
        self.splitter.set_document(self.xapian.Document())
        self.splitter.index_text_without_positions(text)

    def build(self, path: Path) -> None:
        xapian = self.xapian
        os.environ["XAPIAN_FLUSH_THRESHOLD"] = str(FLUSHED_NOTES)
        with tempfile.TemporaryDirectory(dir=path.parent) as loose:
            database = xapian.WritableDatabase(loose, xapian.DB_NO_SYNC | xapian.DB_NO_TERMLIST | xapian.DB_DANGEROUS)
            for batch in self.workload.batches():
                for text in self.workload.texts(batch):
                    self.split(text)
                    database.add_document(self.splitter.get_document())
            database.commit()
            database.compact(str(path), xapian.DBCOMPACT_SINGLE_FILE | xapian.Compactor.FULLER)
            database.close()

    def prepare(self, query: Query) -> Call:
        self.split(query.text or "")
        words = self.xapian.Query(self.xapian.Query.OP_OR, [item.term for item in self.splitter.get_document()])

        def call() -> list[str]:
            self.enquire.set_query(words)
            hits = self.enquire.get_mset(0, LIMIT)
            return [note_id(hits.get_docid(rank) - 1) for rank in range(hits.size())]

        return call
