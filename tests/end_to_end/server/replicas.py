"""/v1/changes, and replicas that follow a primary through kills and restores."""
import concurrent.futures
import contextlib
import http.server
import json
import os
import queue
import shutil
import sqlite3
import subprocess
import tempfile
import threading
import unittest

from etcd_cluster import reserve_port
from following import (LINES, TOKENS, Case, await_detached, await_ready, await_waiting, frozen, lineage_header, lines,
                       notes_header, patiently, texts)
from harness import PATIENCE_S, Server, program, wait_until, without_times


class Replication(Case):
    def replica(self, port, token="replica"):
        file = self.enter(tempfile.NamedTemporaryFile("w"))
        print(token, file=file, flush=True)
        return self.enter(Server("--primary", f"127.0.0.1:{port}", "--primary-token", file.name, tokens=TOKENS))


class WithPrimary(Replication):
    def setUp(self):
        self.port = self.enter(reserve_port()).getsockname()[1]
        self.primary = Server(tokens=TOKENS).start(self.port)
        self.addCleanup(self.primary.__exit__)

    def changes(self, query, token="replica", server=None):
        return self.expect(patiently(server or self.primary, "GET", "/v1/changes?" + query, token=token), 200)

    def test_changes_come_in_pages_and_by_space(self):
        for name in "a", "b?space=ann", "c", "d":
            self.put(self.primary, name, "first")
        self.put(self.primary, "a", "second", 200)
        self.expect(self.primary.ask("DELETE", "/v1/memories/c"), 200)
        page = self.changes("limit=2")
        self.assertEqual([(each["space"], each["id"]) for each in page["changes"]], [("ann", "b"), ("default", "d")])
        self.assertEqual((page["revision"], page["latest"], page["has_more"]), (4, 6, True))
        page = self.changes(f"limit=2&after=4&history={page['history']}")
        self.assertEqual(without_times(page["changes"]), [
            {"revision": 5, "position": 0, "space": "default", "id": "a", "memory": {"text": "second"}},
            {"revision": 6, "position": 0, "space": "default", "id": "c", "deleted": True}])
        self.assertFalse(page["has_more"])
        for server in self.primary, self.replica(self.port):
            self.assertEqual([each["id"] for each in self.changes("", "ann", server)["changes"]], ["b"])

    def test_times_of_writing_are_the_same_everywhere(self):
        self.check_times_of_writing(self.replica(self.port), self.primary)

    def test_a_replica_imports_and_filters(self) -> None:
        self.check_imports_and_filters(self.replica(self.port), self.primary)

    def test_a_copy_from_a_rolled_back_primary_is_loaded_again(self):
        def restart(tags, updated):
            self.primary.stop()
            with contextlib.closing(sqlite3.connect(self.primary.data + "/notes/notes.db")) as store, store:
                before = store.execute("SELECT tags, updated FROM note JOIN supplement USING (number)").fetchone()
                store.execute("UPDATE note SET tags = ?", [tags])
                store.execute("UPDATE supplement SET updated = ?", [updated])
            self.primary.start(self.port)
            return before

        path = "/v1/memories/a"
        self.expect(self.primary.ask("PUT", path, {"text": "", "tags": {"who": ["bob", "ann"]}}), 201)
        whole = restart(b"who\0bob\0", 0)  # as an earlier release reads it
        replica = self.replica(self.port)
        self.assertEqual(patiently(replica, "GET", path).json["tags"], {"who": "bob"})
        restart(*whole)
        self.expect(patiently(replica, "PATCH", path, {"text": "x"}), 200)
        self.assertEqual(self.primary.ask("GET", path).json["tags"], {"who": ["bob", "ann"]})
        self.assertEqual(replica.log().count("loading all notes"), 1)

    def test_only_replicas_get_lists_beside_the_memory(self):
        tags = {"who": ["bob", "ann"]}
        self.expect(self.primary.ask("PUT", "/v1/memories/a?space=ann", {"text": "", "tags": tags}), 201)
        self.assertEqual(self.changes("", "ann")["changes"][0]["memory"]["tags"], tags)
        change, = self.changes("")["changes"]
        self.assertEqual((change["memory"]["tags"], change["tags"]), ({"who": "bob"}, tags))

    def test_a_long_poll_ends_with_a_change_of_its_space(self):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            poll = pool.submit(wait_until, lambda: self.changes("wait=25", "ann")["changes"], "a change")
            self.put(self.primary, "other", "not for Ann")
            self.put(self.primary, "hers?space=ann", "for Ann")
            self.assertEqual([each["id"] for each in poll.result()], ["hers"])
        page = self.changes("after=2&wait=1", "ann")
        self.assertEqual((page["changes"], page["revision"]), ([], 2))

    def test_bad_requests_change_nothing(self):
        for query, status, words in (("after=-1", 400, "after"), ("after=" + "9" * 20, 400, "after"),
                                     ("wait=soon", 400, "wait"), ("history=%22", 400, "history"),
                                     ("since=1", 400, "since"), ("after=7", 410, "start again")):
            self.expect(self.primary.ask("GET", "/v1/changes?" + query), status, words)
        good = {"space": "default", "id": "a", "memory": {"text": "x"}}
        self.expect(self.primary.ask("POST", "/v1/changes", lines([good]), headers=LINES), 403)
        for items, status, words in (([], 400, "found none"), ([good, good], 400, "[1].id"),
                                     ([good, {**good, "space": "a/b"}], 400, "space"),
                                     ([{**good, "deleted": True}], 400, "either"),
                                     ([{**good, "memory": {"text": 1}}], 400, "[0].memory.text"),
                                     ([good, {**good, "id": "b", "expected": 3}], 412, "expected"),
                                     ([{**good, "id": str(number)} for number in range(101)], 413, "100")):
            self.expect(self.primary.ask("POST", "/v1/changes", lines(items), "replica", LINES), status, words)
        self.assertEqual(self.changes("")["revision"], 0)

    def test_a_replica_passes_writes_on(self):
        one, two = self.replica(self.port), self.replica(self.port)
        self.assertEqual(texts(one), {})
        self.check_conditions(one)
        self.check_whole_note(one, two)
        self.check_edits_at_once(one, two)
        for number in range(30):
            self.put(two, "own", str(number), 200 if number else 201)
            self.assertEqual(self.expect(two.ask("GET", "/v1/memories/own"), 200)["text"], str(number))
        # On its way to the primary this body grows beyond the limit of an ordinary one.
        notes = [{"id": str(number), "text": "x" * 10430} for number in range(100)]
        self.expect(patiently(one, "POST", "/v1/memories", {"memories": notes}), 200)
        self.assertEqual(len(texts(one)), 101)

    def test_replicas_outlast_their_primary(self):
        self.put(self.primary, "a", "before")
        old = self.replica(self.port)
        self.assertEqual(texts(old), {"a": "before"})
        self.primary.kill()
        await_waiting(old)
        old.kill()
        old.start()
        new = self.replica(self.port)
        self.assertEqual(self.expect(old.ask("GET", "/v1/memories/a"), 200)["text"], "before")
        self.expect(new.ask("GET", "/v1/memories/a"), 503, "has not loaded the notes yet: can't reach the primary")
        self.expect(old.ask("PUT", "/v1/memories/b", {"text": "lost"}), 503, "can't reach the primary")
        self.expect(old.ask("GET", "/v1/memories/a?revision=2"), 503)

        self.primary.start(self.port)
        revision = self.put(old, "c", "after")["revision"]
        self.assertEqual(texts(new, f"&revision={revision}"), {"a": "before", "c": "after"})
        self.assertNotIn("loading all notes", old.log())

    def test_a_restore_makes_replicas_begin_again(self):
        kept = {f"kept-{number}": "x" for number in range(2500)}
        body = lines({"id": name, "text": text} for name, text in kept.items())
        self.expect(self.primary.ask("POST", "/v1/memories", body, headers=LINES), 200)
        subprocess.run([program(), "--data", self.primary.data, "--snapshot"], check=True, capture_output=True)
        running, stopped = self.replica(self.port), self.replica(self.port)
        revision = self.put(running, "undone", "x")["revision"]
        self.assertEqual(len(texts(stopped, f"&revision={revision}")), 2501)
        stopped.kill()

        with frozen(running.process):
            self.primary.kill()
            shutil.rmtree(os.path.join(self.primary.data, "notes"))
            self.primary.start(self.port)
            self.assertEqual(self.put(self.primary, "instead", "x")["revision"], revision)
        for replica in running, stopped.start():
            def has_begun_again():
                self.expect(patiently(replica, "GET", "/v1/memories/kept-2499"), 200)
                return patiently(replica, "GET", "/v1/memories/instead").status == 200
            wait_until(has_begun_again, "the replica to begin again")
            self.assertEqual(texts(replica), {**kept, "instead": "x"})

    def test_replicas_keep_their_notes_until_others_are_ordered(self):
        self.put(self.primary, "old", "x")
        notes, earlier = os.path.join(self.primary.data, "notes"), os.path.join(self.primary.data, "earlier")
        self.primary.stop()
        shutil.copytree(notes, earlier)
        self.primary.start(self.port)
        replica = self.replica(self.port)
        self.put(replica, "new", "x")
        lineage = lineage_header(self.primary)
        self.assertEqual(lineage_header(replica), lineage)

        for source in earlier, None:
            self.primary.stop()
            shutil.rmtree(notes)
            if source:
                shutil.copytree(source, notes)
            replica.kill()
            self.primary.start(self.port)
            self.assertEqual(lineage_header(self.primary)[0] == lineage[0], bool(source))
            self.put(self.primary, "instead", "x")
            await_detached(replica.start())
            self.assertEqual(texts(replica), {"old": "x", "new": "x"})
        self.expect(replica.ask("PUT", "/v1/memories/b", {"text": "x"}), 503, "keeps its copy of the notes")

        subprocess.run([program(), "--data", self.primary.data, "--begin"], check=True)
        await_ready(replica)
        self.assertEqual(texts(replica), {"instead": "x"})
        self.assertEqual(lineage_header(replica), lineage_header(self.primary))

    def test_a_primary_saves_notes_whose_files_are_removed(self):
        replica = self.replica(self.port)
        self.put(replica, "a", "x")
        lineage = lineage_header(self.primary)
        shutil.rmtree(os.path.join(self.primary.data, "notes"))
        self.expect(self.primary.ask("PUT", "/v1/memories/b", {"text": "x"}), 503, "removed or replaced")
        self.assertEqual(lineage_header(self.primary), [*lineage, "displaced"])
        self.assertEqual(texts(self.primary), {"a": "x"})
        await_waiting(replica)
        wait_until(lambda: "notes.rescued" in self.primary.log(), "the rescue")
        self.assertEqual(subprocess.check_output([program(), "--data", self.primary.data, "--snapshot"]), b"1\n")
        self.primary.kill()
        self.primary.start(self.port)
        self.assertEqual(lineage_header(self.primary), lineage)
        self.put(replica, "b", "x")
        self.assertEqual(texts(self.primary), {"a": "x", "b": "x"})

    def test_a_guarded_primary_begins_no_second_store(self):
        witness = os.path.join(self.primary.directory.name, "witness")
        server = self.enter(Server("--witness", witness, tokens=TOKENS))
        self.put(server, "a", "x")
        lineage, notes = lineage_header(server), os.path.join(server.data, "notes")
        server.stop()
        os.rename(notes, notes + ".away")
        self.expect(server.start().ask("PUT", "/v1/memories/b", {"text": "x"}), 503, "does not create an empty store")
        self.assertEqual(lineage_header(server), ["none"])
        os.rename(notes + ".away", notes)
        wait_until(lambda: lineage_header(server) == lineage, "the notes to be found")

        server.stop()
        os.truncate(os.path.join(notes, "notes.db"), 0)
        self.expect(server.start().ask("POST", "/v1/begin"), 403)
        self.expect(server.ask("POST", "/v1/begin", token="replica"), 202)
        wait_until(lambda: lineage_header(server)[1:] == ["0"], "a new store")
        self.assertNotEqual(lineage_header(server)[0], lineage[0])

    def test_a_refused_token_is_named_and_not_shown(self):
        replica = self.replica(self.port, "wrong-secret")
        wait_until(lambda: "rejects this replica's token" in notes_header(replica), "the reason")
        self.assertNotIn("wrong-secret", replica.log())


class ScriptedPrimary(http.server.BaseHTTPRequestHandler):
    """Answers each request with the next bytes that the test has put into the queue for its method, and hangs up.

    An edit's question for the latest revision has a queue of its own, or the polls beside it could take its answer."""

    def answer(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.requests.append(f"{self.command} {self.path}")
        kind = "question" if "limit=1&" in self.path and "question" in self.server.replies else self.command
        self.wfile.write(self.server.replies[kind].get(timeout=PATIENCE_S))

    do_GET = do_POST = answer


def reply(status, body, headers=""):
    text = body if isinstance(body, str) else json.dumps(body)
    return f"HTTP/1.1 {status} X\r\nConnection: close\r\n{headers}Content-Length: {len(text)}\r\n\r\n{text}".encode()


class WithScriptedPrimary(Replication):
    def setUp(self):
        self.primary = self.enter(http.server.ThreadingHTTPServer(("127.0.0.1", 0), ScriptedPrimary))
        self.primary.requests, self.primary.replies = [], {"GET": queue.Queue(), "POST": queue.Queue()}
        threading.Thread(target=self.primary.serve_forever, args=[0.02], daemon=True).start()
        self.addCleanup(self.primary.shutdown)
        self.server = self.replica(self.primary.server_port)

    def give_page(self, revision, has_more=False):
        change = {"revision": revision, "position": 0, "space": "default", "id": str(revision), "memory": {"text": "x"}}
        page = {"changes": [change], "history": f"h.0.{revision + 1}" if has_more else "h", "revision": revision,
                "latest": revision + has_more, "has_more": has_more}
        self.primary.replies["GET"].put(reply(200, page))
        wait_until(lambda: any(f"after={revision}&" in each for each in self.primary.requests), "the next poll")

    def test_only_the_last_page_counts(self):
        self.give_page(1, has_more=True)
        self.expect(self.server.ask("GET", "/v1/memories/1"), 503, "is loading the notes")
        self.give_page(2)
        self.assertEqual(texts(self.server), {"1": "x", "2": "x"})

    def test_the_old_notes_go_when_the_new_ones_are_there(self):
        forgotten = reply(410, {"error": {"code": "changes_forgotten", "message": "start again"}})
        self.give_page(1)
        self.primary.replies["GET"].put(forgotten)
        self.give_page(2, has_more=True)
        self.primary.replies["GET"].put(b"")
        self.assertEqual(texts(self.server), {"1": "x", "2": "x"})
        self.primary.replies["GET"].put(forgotten)
        self.give_page(3)
        self.assertEqual(texts(self.server), {"3": "x"})

    def test_a_write_tells_whether_it_may_have_been_made(self):
        self.give_page(1)
        await_ready(self.server)
        cases = ((b"", 504, "may or may not"), (reply(502, "<html>"), 504, "may or may not"),
                 (reply(200, {}), 504, "may or may not"),
                 (reply(200, "{}")[:-1], 504, "closed before the end of the response"),
                 (reply(503, "<html>", "Memories-Unsent: 1\r\n"), 503, "can't reach the primary"),
                 (reply(429, "<html>"), 503, "429"),
                 (reply(507, {"error": {"code": "no_space", "message": "it is full"}}), 507, "it is full"))
        for answer, status, words in cases:
            self.primary.replies["POST"].put(answer)
            self.expect(self.server.ask("PUT", "/v1/memories/a", {"text": "x"}), status, words)
        self.assertEqual(self.primary.requests.count("POST /v1/changes"), len(cases))

    def test_an_edit_does_not_trust_a_replica_that_is_behind(self):
        self.give_page(1)
        self.primary.replies["question"] = queue.Queue()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            patch = pool.submit(self.server.ask, "PATCH", "/v1/memories/2", {"text": "x"})
            wait_until(lambda: any("limit=1&" in each for each in self.primary.requests), "the question")
            change = {"revision": 2, "position": 0, "space": "default", "id": "2", "memory": {"text": "x"}}
            page = {"changes": [change], "history": "h", "revision": 2, "latest": 2, "has_more": False}
            for kind in "GET", "question":
                self.primary.replies[kind].put(reply(200, page))
            self.assertEqual(self.expect(patch.result(), 200)["revision"], 2)

    def test_a_damaged_page_is_not_applied(self):
        self.give_page(1)
        self.primary.replies["GET"].put(reply(200, {"changes": [{"id": "2"}], "history": "h", "revision": 2}))
        wait_until(lambda: "can't read the primary's changes: changes[0]" in notes_header(self.server), "the reason")
        self.give_page(3)
        self.assertEqual(texts(self.server), {"1": "x", "3": "x"})


if __name__ == "__main__":
    unittest.main()
