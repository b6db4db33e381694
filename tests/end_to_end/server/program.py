"""The program around the notes: its files of tokens, options that don't fit together, and snapshots."""
import hashlib
import os
import shutil
import socket
import subprocess
import tempfile
import unittest

from harness import Server, program


class Program(unittest.TestCase):
    def setUp(self):
        self.directory = tempfile.mkdtemp()
        self.addCleanup(shutil.rmtree, self.directory)

    def file(self, name, text):
        with open(f"{self.directory}/{name}", "w") as file:
            file.write(text)
        return file.name

    def run_with(self, status, *options):
        done = subprocess.run([program(), "--port", "0", *options], capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr if status else done.stdout

    def test_without_a_token_there_are_no_notes(self):
        with Server("--tokens", self.file("none", "# nobody\n"), environment={"MEMORIES_SERVER_TOKEN": ""}) as server:
            self.assertEqual(server.ask("GET", "/healthz").headers["Memories-Notes"],
                             "missing: the server has no token")
            self.assertEqual(server.ask("GET", "/v1/memories").body, b'{"error":"not found"}')
            self.assertEqual(os.listdir(server.data), [])

    def test_tokens_come_from_two_files_and_the_environment(self):
        digests = self.file("digests", f"{hashlib.sha256(b'first').hexdigest()}  a\n{'0' * 64}  unused\n")
        with Server("--tokens", self.file("tokens", "\ufeffa read * # the first\r\n"), "--digests", digests,
                    environment={"MEMORIES_SERVER_TOKEN": "second"}) as server:
            self.assertEqual(server.ask("PUT", "/v1/memories/a", {"text": "a"}, token="first").status, 403)
            self.assertEqual(server.ask("PUT", "/v1/memories/a?space=b", {"text": "a"}, token="second").status, 201)

    def test_a_wrong_file_is_named_and_not_repeated(self):
        tokens = self.file("tokens", "\na write * my-secret\n")
        self.assertEqual(self.run_with(1, "--tokens", tokens), f"memories-server: --tokens {tokens}: line 2: "
                         "expected a SHA-256 hash: 64 hexadecimal digits\n")
        self.assertIn('"a" has no hash', self.run_with(1, "--tokens", self.file("tokens", "a write *")))
        self.assertIn("No such file", self.run_with(1, "--tokens", f"{self.directory}/absent"))

    def test_options_that_do_not_fit(self):
        for options, said in (
                ("--certificate c", "needs --gateway"),
                ("--snapshot", "need --data"),
                ("--primary localhost:1", "must be given together"),
                ("--primary far.example:1 --primary-token t", "needs TLS"),
                ("--etcd 127.0.0.1:1 --gateway --authority a", "give --upstream-name"),
                ("--etcd localhost", "expected HOST:PORT"),
                ("--gateway-for a#b:1", "expected HOST:PORT"),
                ("--gateway-for localhost:1 --health-path /a'b", "--health-path: expected"),
                ("--etcd localhost:1 --gateway --authority a --upstream-name a)", "--upstream-name: expected")):
            self.assertIn(said, self.run_with(2, *options.split()))

    def test_a_failed_probe_prints_a_code(self):
        def probe(port):
            done = subprocess.run([program(), "--probe", "--port", str(port)], capture_output=True, text=True)
            return done.returncode, done.stdout

        with socket.socket() as silent:
            silent.bind(("127.0.0.1", 0))
            port = silent.getsockname()[1]
            self.assertEqual(probe(port), (1, "refused\n"))
            silent.listen()
            self.assertEqual(probe(port), (1, "no_answer\n"))

    def test_earlier_abbreviations_go_on(self):
        self.assertIn("Usage", self.run_with(0, "--p", "1", "--re", "1", "--c", "--de", "a", "--he"))

    def test_a_snapshot_is_made_while_serving_and_restored(self):
        restored = f"{self.directory}/restored"
        with Server() as server:
            for count in 1, 2:
                server.ask("PUT", f"/v1/memories/{count}", {"text": "kept"})
                self.assertEqual(self.run_with(0, "--snapshot", "--data", server.data), f"{count}\n")
            self.assertEqual(os.listdir(f"{server.data}/notes.snapshot"), ["notes.db"])
            server.ask("PUT", "/v1/memories/3", {"text": "later"})
            self.assertEqual(self.run_with(0, "--count", "--data", server.data), "3\n")
            self.assertEqual(self.run_with(0, "--probe", "--port", str(server.port)), "ready\n")
            shutil.copytree(f"{server.data}/notes.snapshot", f"{restored}/notes.snapshot")
            self.run_with(0, "--drop-snapshot", "--data", server.data)
            self.assertEqual(os.listdir(server.data), ["notes"])
        self.run_with(0, "--drop-snapshot", "--data", restored)
        self.assertEqual(self.run_with(0, "--snapshot", "--data", restored), "2\n")
        with Server(data=restored) as server:
            self.assertEqual([note["id"] for note in server.ask("GET", "/v1/memories").json["memories"]], ["1", "2"])
            self.assertEqual(os.listdir(restored), ["notes"])

    def test_a_snapshot_of_no_store_is_none(self):
        self.assertEqual(self.run_with(0, "--snapshot", "--data", self.directory), "0\n")
        self.assertEqual(self.run_with(0, "--count", "--data", self.directory), "0\n")
        self.assertEqual(os.listdir(self.directory), [])


if __name__ == "__main__":
    unittest.main()
