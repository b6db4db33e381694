"""Deleted notes give their disk space back, also in a store of an earlier release, and no other note is lost by that.

The tests of a full disk need a mount namespace of their own: disk_space.sh makes it, and sets OWN_MOUNTS.
"""
import base64
import contextlib
import json
import os
import shutil
import sqlite3
import subprocess
import tempfile
import threading
import time
import unittest
from pathlib import Path

from harness import Server, program, wait_until

MIB = 1 << 20
NOTES = 2400
SHRINKING_S = 3  # after a deletion, it has begun by then
VECTOR = base64.b64encode(b"\0\0\x80\x3f" * 384).decode()
LINES = {"Content-Type": "application/x-ndjson"}


def text_of(number: int) -> str:
    return f"word{number}" + " " * 1500 + "end"  # large, but cheap to index


def load(server: Server) -> None:
    """The tag `half` stands for notes in a row, and `turn` for every other one."""
    notes = [{"id": str(number), "text": text_of(number), "vector": VECTOR,
              "tags": {"half": str(2 * number // NOTES), "turn": str(number % 2)}} for number in range(NOTES)]
    for first in range(0, NOTES, 200):
        lines = "\n".join(map(json.dumps, notes[first:first + 200]))
        answer = server.ask("POST", "/v1/memories", lines.encode(), headers=LINES)
        assert answer.status == 200, answer


def database_of(server: Server) -> Path:
    return Path(server.data, "notes", "notes.db")


def used_bytes(server: Server) -> int:
    total = 0
    for path in database_of(server).parent.rglob("*"):
        with contextlib.suppress(FileNotFoundError):
            total += path.stat().st_size if path.name != "reserve" else 0
    return total


def run_sql(server: Server, sql: str) -> object:
    """On the store of a server that does not run."""
    with contextlib.closing(sqlite3.connect(database_of(server), isolation_level=None)) as database:
        rows = [database.execute(statement).fetchone() for statement in sql.split(";")]
    return rows[-1] and rows[-1][0]


def make_earlier(server: Server) -> None:
    run_sql(server, "PRAGMA auto_vacuum = NONE; VACUUM")


class DiskSpace(unittest.TestCase):
    def loaded(self, data: str | None = None, is_earlier: bool = False) -> tuple[Server, int]:
        """A running server, and the size of its database."""
        server = self.enterContext(Server(data=data))
        load(server)
        server.stop()
        if is_earlier:
            make_earlier(server)
        return server.start(), database_of(server).stat().st_size

    def delete(self, server: Server, query: str) -> None:
        answer = server.ask("DELETE", f"/v1/memories?{query}")
        self.assertEqual(answer.status, 200, answer)

    def await_size(self, server: Server, size: float) -> None:
        log = database_of(server).with_name("notes.db-wal")
        wait_until(lambda: database_of(server).stat().st_size + log.stat().st_size < size, "the store to shrink")

    def expect_notes(self, server: Server, numbers: range) -> None:
        notes = map(json.loads, server.ask("GET", "/v1/memories?f=jsonl").body.splitlines())
        self.assertEqual({note["id"]: note["text"] for note in notes}, {str(i): text_of(i) for i in numbers})

        hits = server.ask("POST", "/v1/search", {"query": f"word{numbers[-1]}", "vector": VECTOR}).json["memories"]
        self.assertEqual(hits[0]["id"], str(numbers[-1]))
        self.assertEqual(server.ask("PUT", "/v1/memories/new?space=other", {"text": "Hail"}).status // 100, 2)

    def expect_sound(self, server: Server) -> None:
        server.stop()
        self.assertEqual(run_sql(server, "PRAGMA integrity_check"), "ok")
        self.assertEqual(run_sql(server, "PRAGMA auto_vacuum"), 2)

    def test_all_files_shrink_under_searches(self) -> None:
        server, size = self.loaded()
        statuses, is_over = set(), threading.Event()

        def search() -> None:
            while not is_over.wait(0.02):
                statuses.add(server.ask("POST", "/v1/search", {"query": "end"}).status)

        searcher = threading.Thread(target=search)
        searcher.start()
        try:
            self.delete(server, "tag.half=0")
            self.await_size(server, 0.6 * size)
            self.expect_notes(server, range(NOTES // 2, NOTES))
            self.delete(server, "all=true")
            wait_until(lambda: used_bytes(server) < MIB, "all files to shrink")
        finally:
            is_over.set()
            searcher.join()
        self.assertEqual(statuses, {200})
        self.expect_sound(server)

    def test_scattered_notes(self) -> None:
        server, size = self.loaded()
        self.delete(server, "tag.turn=0")
        self.await_size(server, 0.6 * size)
        self.expect_notes(server, range(1, NOTES, 2))
        self.assertNotIn(b"word100 ", database_of(server).read_bytes())
        self.expect_sound(server)

    def test_an_earlier_store_and_kills(self) -> None:
        server, size = self.loaded(is_earlier=True)
        self.delete(server, "tag.half=0")
        server.stop()

        log = database_of(server).with_name("notes.db-wal")
        server.start()
        wait_until(lambda: log.stat().st_size or database_of(server).stat().st_size < size, "the rewrite to begin")
        server.kill()

        self.await_size(server.start(), 0.6 * size)
        self.expect_notes(server, range(NOTES // 2, NOTES))
        self.assertLessEqual(set(os.listdir(log.parent)),
                             {"freeze", "index", "notes.db", "notes.db-shm", "notes.db-wal", "reserve"})
        self.expect_sound(server)

    def small_disk(self) -> str:
        if not os.environ.get("OWN_MOUNTS"):
            self.skipTest("there is no mount namespace for a small disk")
        disk = tempfile.mkdtemp()
        self.addCleanup(os.rmdir, disk)
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=40m", "small", disk], check=True)
        self.addCleanup(subprocess.run, ["umount", disk], check=True)
        return disk

    def fill(self, disk: str, left_bytes: int = 0) -> None:
        with open(f"{disk}/other", "wb") as file:
            os.posix_fallocate(file.fileno(), 0, shutil.disk_usage(disk).free - left_bytes)

    def test_a_full_disk_and_a_frozen_snapshot(self) -> None:
        disk = self.small_disk()
        server, size = self.loaded(disk)
        self.fill(disk, 8 * MIB)
        subprocess.run([program(), "--data", disk, "--snapshot"], check=True, stdout=subprocess.DEVNULL)
        frozen = Path(disk, "notes.snapshot", "notes.db")
        self.assertEqual(frozen.stat().st_nlink, 2)
        before = frozen.read_bytes()

        self.delete(server, "tag.half=0")
        time.sleep(SHRINKING_S)  # nothing shows that the server has left the file alone
        self.assertTrue(frozen.read_bytes() == before)

        os.remove(f"{disk}/other")
        self.fill(disk)
        subprocess.run([program(), "--data", disk, "--drop-snapshot"], check=True)
        self.await_size(server, 0.6 * size)
        self.expect_notes(server, range(NOTES // 2, NOTES))
        self.expect_sound(server)

    def test_an_earlier_store_says_that_it_needs_disk_space(self) -> None:
        disk = self.small_disk()
        server, size = self.loaded(disk, is_earlier=True)
        self.fill(disk, 2 * MIB)
        self.delete(server, "tag.half=0")
        wait_until(lambda: "MiB of free disk space; free that much" in server.log(), "the log to tell")
        self.expect_notes(server, range(NOTES // 2, NOTES))

        os.remove(f"{disk}/other")
        self.delete(server, "tag.turn=0")
        self.await_size(server, 0.35 * size)
        self.expect_notes(server, range(NOTES // 2 + 1, NOTES, 2))
        self.expect_sound(server)


if __name__ == "__main__":
    unittest.main(verbosity=2)
