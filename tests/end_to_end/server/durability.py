"""What the server has acknowledged survives kill -9, a full disk, and the way through a snapshot.

A power failure is in tests/unit/server/store/test_power.c. The tests of a full disk mount one, and so need a mount
namespace of their own: durability.sh makes it, and sets OWN_MOUNTS.
"""
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import threading
import unittest

from harness import Server, program, wait_until

WRITERS = 4
BATCH = 5


def text_of(name):
    return name + " " * 4000 + name  # large, but cheap to index


def post(server, name):
    """One transaction."""
    notes = [{"id": f"{name}.{i}", "text": text_of(name), "vector": [1, i],
              "place": {"type": "Point", "coordinates": [i, 1]}} for i in range(BATCH)]
    return server.ask("POST", "/v1/memories", {"memories": notes})


class Writers:
    """Threads that write until they are told to stop, or the server is gone."""

    def __init__(self, server, prefix, acknowledged):
        self.server, self.acknowledged = server, acknowledged
        self.is_over, self.refusals = False, []
        self.threads = [threading.Thread(target=self.write, args=(f"{prefix}-{i}",)) for i in range(WRITERS)]

    def write(self, prefix):
        with contextlib.suppress(OSError, http.client.HTTPException):
            for name in (f"{prefix}-{number}" for number in itertools.count()):
                if self.is_over:
                    return
                answer = post(self.server, name)
                if answer.status >= 300:
                    return self.refusals.append(answer)
                self.acknowledged[name] = answer.json["revision"]

    def await_more(self, count):
        goal = len(self.acknowledged) + count
        wait_until(lambda: self.refusals or len(self.acknowledged) >= goal, "acknowledgements")

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.is_over = True
        for thread in self.threads:
            thread.join()


class Durability(unittest.TestCase):
    def expect_whole(self, server, acknowledged):
        """Each transaction is there whole or not at all, and the acknowledged ones are. Returns those that are."""
        answer = server.ask("GET", "/v1/memories?f=jsonl&bbox=0,0,10,10")
        self.assertEqual(answer.status, 200, answer)
        found = {}
        for note in map(json.loads, answer.body.splitlines()):
            name = note["id"].split(".")[0]
            self.assertEqual(note["text"], text_of(name))
            found.setdefault(name, []).append(note["revision"])
        self.assertEqual(found, {name: revisions[:1] * BATCH for name, revisions in found.items()})
        revisions = {name: revisions[0] for name, revisions in found.items()}
        self.assertEqual({name: revisions.get(name) for name in acknowledged}, acknowledged)
        return revisions

    def test_kill_9_under_writers(self):
        acknowledged = {}
        with Server() as server:
            for life in range(6):
                with Writers(server, life, acknowledged) as writers:
                    writers.await_more(5 + 6 * life)
                    server.kill()
                self.assertEqual(writers.refusals, [])
                found = self.expect_whole(server.start(), acknowledged)
                self.assertEqual(sorted(found.values()), list(range(1, len(found) + 1)))

    def test_snapshot_under_writers(self):
        acknowledged = {}
        with Server() as server, tempfile.TemporaryDirectory() as restored:
            with Writers(server, "a", acknowledged) as writers:
                for _ in range(2):
                    writers.await_more(10)
                    before = dict(acknowledged)
                    count = int(subprocess.check_output([program(), "--data", server.data, "--snapshot"]))
                writers.await_more(10)
            self.assertEqual(writers.refusals, [])
            future = server.ask("GET", "/v1/changes?after=%d" % max(acknowledged.values())).json
            shutil.copytree(f"{server.data}/notes.snapshot", f"{restored}/notes.snapshot")
            with Server(data=restored) as second:
                found = self.expect_whole(second, before)
                self.assertEqual(sorted(found.values()), list(range(1, count // BATCH + 1)))
                for number in range(future["revision"] - len(found)):
                    post(second, f"b-{number}")
                undone = second.ask("GET", "/v1/changes?after={revision}&history={history}".format(**future))
                self.assertEqual(undone.status, 410, undone)

    def fill(self, server, prefix, acknowledged):
        with Writers(server, prefix, acknowledged) as writers:
            wait_until(lambda: len(writers.refusals) == WRITERS, "the disk to be full")
        for refusal in writers.refusals:
            self.assertEqual((refusal.status, refusal.json["error"]["code"]), (507, "disk_full"), refusal)
        self.assertEqual(self.expect_whole(server, acknowledged), acknowledged)

    def delete(self, server, acknowledged, count):
        for name in list(acknowledged)[:count]:
            for i in range(BATCH):
                answer = server.ask("DELETE", f"/v1/memories/{name}.{i}")
                self.assertEqual(answer.status, 200, answer)
            del acknowledged[name]

    def small_disk(self):
        if not os.environ.get("OWN_MOUNTS"):
            self.skipTest("there is no mount namespace for a small disk")
        disk = tempfile.mkdtemp()
        self.addCleanup(os.rmdir, disk)
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=6m", "small", disk], check=True)
        self.addCleanup(subprocess.run, ["umount", disk], check=True)
        return disk

    def take_all_room(self, disk):
        with self.assertRaises(OSError), open(f"{disk}/other", "ab", buffering=0) as file:
            while True:
                file.write(bytes(4096))

    def expect_snapshot_without_room(self, server, acknowledged):
        """Its database stays as it is, although the server deletes notes and restarts."""
        saved, database = dict(acknowledged), pathlib.Path(server.data, "notes.snapshot", "notes.db")
        count = int(subprocess.check_output([program(), "--data", server.data, "--snapshot"]))
        self.assertEqual(count, len(saved) * BATCH)
        self.assertEqual(database.stat().st_nlink, 2)
        with tempfile.TemporaryDirectory() as restored:
            shutil.copytree(database.parent, f"{restored}/notes.snapshot")
            before = database.read_bytes()
            self.delete(server, acknowledged, 1)
            server.stop()
            server.start()
            self.assertTrue(database.read_bytes() == before)
            with Server(data=restored) as copy:
                self.assertEqual(self.expect_whole(copy, saved), saved)
        subprocess.run([program(), "--data", server.data, "--drop-snapshot"], check=True)
        self.assertEqual(sorted(os.listdir(server.data)), ["notes", "other"])

    def test_notes_fill_the_disk(self):
        disk, acknowledged = self.small_disk(), {}
        with open(f"{disk}/other", "wb") as file:
            file.write(bytes(3 << 20))
        with Server(data=disk) as server:
            self.fill(server, "a", acknowledged)
            self.assertGreater(len(acknowledged), 30)

            self.expect_snapshot_without_room(server, acknowledged)

            self.delete(server, acknowledged, 10)
            before = len(acknowledged)
            self.fill(server, "b", acknowledged)
            self.assertGreaterEqual(len(acknowledged), before + 5)

            self.take_all_room(disk)
            self.delete(server, acknowledged, 10)
            self.expect_snapshot_without_room(server, acknowledged)
            server.kill()
            self.take_all_room(disk)
            self.assertEqual(self.expect_whole(server.start(), acknowledged), acknowledged)
            self.delete(server, acknowledged, 2)
            server.stop()
            self.take_all_room(disk)
            self.assertEqual(self.expect_whole(server.start(), acknowledged), acknowledged)
            self.delete(server, acknowledged, 2)

            os.remove(f"{disk}/other")
            before = len(acknowledged)
            self.fill(server, "c", acknowledged)
            self.assertGreater(len(acknowledged), before + 50)

    def test_another_program_fills_the_disk(self):
        disk, acknowledged = self.small_disk(), {}
        with Server(data=disk) as server:
            with Writers(server, "a", acknowledged) as writers:
                writers.await_more(10)
            server.stop()
            os.remove(f"{disk}/notes/notes.db-shm")  # as sqlite3 does when it ends
            self.take_all_room(disk)
            self.fill(server.start(), "b", acknowledged)
            self.delete(server, acknowledged, 5)

    def test_a_limit_on_the_size_of_files(self):
        acknowledged = {}
        with Server(wrapper=["prlimit", f"--fsize={1 << 20}:unlimited"]) as server:
            self.fill(server, "a", acknowledged)
            subprocess.run(["prlimit", "--fsize=unlimited", f"--pid={server.process.pid}"], check=True)
            acknowledged["b"] = post(server, "b").json["revision"]
            server.kill()
            self.assertEqual(self.expect_whole(server.start(), acknowledged), acknowledged)


if __name__ == "__main__":
    unittest.main(verbosity=2)
