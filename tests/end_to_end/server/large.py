"""What only a large store has: approximate search, and a check after the start."""
import contextlib
import glob
import json
import sqlite3
import subprocess
import tempfile
import unittest

from following import TOKENS, await_ready, patiently
from harness import PATIENCE_S, Server, wait_until


def load(server, notes):
    answer = server.ask("POST", "/v1/memories", "\n".join(map(json.dumps, notes)).encode(),
                        headers={"Content-Type": "application/x-ndjson"})
    assert answer.status == 200, answer


class Damaged(unittest.TestCase):
    def setUp(self):
        self.primary = self.enterContext(Server(tokens=TOKENS))
        load(self.primary, ({"id": str(number), "text": "." * 60000} for number in range(100)))

    def restart_damaged(self, server):
        """In a page that no request of the test reads."""
        server.stop()
        path = server.data + "/notes/notes.db"
        with contextlib.closing(sqlite3.connect(f"file:{path}?immutable=1", uri=True)) as store:
            offset, = store.execute("SELECT (rootpage - 1) * page_size FROM sqlite_schema, pragma_page_size"
                                    " WHERE name = 'period'").fetchone()
        with open(path, "r+b") as file:
            file.seek(offset)
            file.write(b"\xff")
        server.start()

    def test_a_primary_ends_and_does_not_start_again(self):
        self.restart_damaged(self.primary)
        self.assertEqual(self.primary.process.wait(PATIENCE_S), 1)
        self.primary.process = None
        self.assertRegex(self.primary.log(), "has failed its check\n.*notes.db is damaged.*restore a backup")
        again = subprocess.run([*self.primary.command, "--port", "0"], capture_output=True, timeout=PATIENCE_S)
        self.assertIn(b"notes.db is damaged", again.stderr)
        self.assertNotIn(b"listens", again.stderr)

    def test_a_replica_loads_the_notes_again(self):
        token = self.enterContext(tempfile.NamedTemporaryFile("w"))
        print("replica", file=token, flush=True)
        replica = self.enterContext(
            Server("--primary", f"127.0.0.1:{self.primary.port}", "--primary-token", token.name, tokens=TOKENS))
        await_ready(replica)
        self.restart_damaged(replica)
        wait_until(lambda: replica.log().count(" listens on ") == 2, "the replica to begin again")
        self.assertEqual(len(glob.glob(replica.data + "/notes/aside-*/notes.db")), 1)
        self.assertEqual(len(patiently(replica, "POST", "/v1/search", {"limit": 200}).json["memories"]), 100)


if __name__ == "__main__":
    unittest.main()
