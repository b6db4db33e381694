"""What the tests of servers that follow a log have in common."""
import concurrent.futures
import contextlib
import datetime
import json
import signal
import sqlite3
import unittest
from urllib.parse import quote

from harness import Server, wait_until, without_times

TOKENS = {"replica": ("replicate", "*"), "ann": ("read", "ann")}
LINES = {"Content-Type": "application/x-ndjson"}


def lines(items):
    return "".join(json.dumps(item) + "\n" for item in items).encode()


def patiently(server, *request, **named):
    """Asks again after 503, which has changed nothing: on a busy machine any wait can run out."""
    return wait_until(lambda: (answer := server.ask(*request, **named)).status != 503 and answer, f"{request}")


def texts(server, query=""):
    """All notes, as {id: text}."""
    found, path = {}, "/v1/memories?limit=1000" + query
    while path:
        answer = patiently(server, "GET", path)
        assert answer.status == 200, answer
        found.update((note["id"], note["text"]) for note in answer.json["memories"])
        links = answer.json.get("links", [])
        path = next((link["href"].removeprefix(server.url) for link in links if link["rel"] == "next"), None)
    return found


def notes_header(server):
    return server.ask("GET", "/healthz", token=None).headers["Memories-Notes"]


def lineage_header(server):
    """Its words; none while the server begins again."""
    with contextlib.suppress(OSError):
        return server.ask("GET", "/healthz", token=None).headers.get("Memories-Lineage", "").split()
    return []


def await_detached(server):
    wait_until(lambda: "detached" in lineage_header(server), "the server to keep its notes")


def await_ready(server):
    wait_until(lambda: notes_header(server) == "ready", "the server to be in touch with its log")


def await_waiting(server):
    wait_until(lambda: notes_header(server).startswith("waiting: "), "the server to miss its log")


@contextlib.contextmanager
def frozen(process):
    process.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        process.send_signal(signal.SIGCONT)


class Case(unittest.TestCase):
    def enter(self, manager):
        value = manager.__enter__()
        self.addCleanup(manager.__exit__, None, None, None)
        return value

    def expect(self, answer, status, words=""):
        self.assertEqual(answer.status, status, answer)
        self.assertIn(words, answer.body.decode())
        return answer.json

    def put(self, server, name, text, status=201, **named):
        return self.expect(patiently(server, "PUT", "/v1/memories/" + name, {"text": text}, **named), status)

    def check_conditions(self, server):
        """The answers of a primary, whatever the log."""
        first = self.put(server, "c", "one", headers={"If-None-Match": "*"})["revision"]
        self.assertIn("already", self.put(server, "c", "x", 412, headers={"If-None-Match": "*"})["error"]["message"])
        second = self.put(server, "c", "two", 200, headers={"If-Match": f'"{first}"'})["revision"]
        error = self.put(server, "c", "x", 412, headers={"If-Match": f'"{first}"'})["error"]
        self.assertEqual(error["code"], "precondition_failed")
        self.assertIn(f"has revision {second}, not {first}", error["message"])
        self.put(server, "absent", "x", 412, headers={"If-Match": "*"})
        self.put(server, "c", "three", 200, headers={"If-Match": "*"})
        self.put(server, "c", "four", 200)
        self.expect(patiently(server, "DELETE", "/v1/memories/c", headers={"If-Match": f'"{second}"'}), 412)
        self.assertEqual(self.expect(patiently(server, "GET", "/v1/memories/c"), 200)["text"], "four")
        self.expect(patiently(server, "DELETE", "/v1/memories/c"), 200)
        self.expect(patiently(server, "GET", "/v1/memories/c"), 404)
        self.expect(patiently(server, "DELETE", "/v1/memories/c"), 404, '"not_found"')

    def check_edits_at_once(self, *servers):
        def at_once(method, path, body_of):
            def ask(number):
                return self.expect(patiently(servers[number % len(servers)], method, path, body_of(number)), 200)
            with concurrent.futures.ThreadPoolExecutor(8) as pool:
                return list(pool.map(ask, range(8)))

        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                "params": {"name": "remember", "arguments": {"text": "once"}}}
        answers = at_once("POST", "/mcp?space=edits", lambda _: call)
        id, = {each["result"]["structuredContent"]["id"] for each in answers}
        path = f"/v1/memories/{id}?space=edits"
        at_once("PATCH", path, lambda number: {"tags": {number: "x"}})

        notes = lines({"text": "x", "tags": {"user": "ann"}} for _ in range(350))
        self.expect(patiently(servers[0], "POST", "/v1/memories?space=edits", notes, headers=LINES), 200)
        answers = at_once("DELETE", "/v1/memories?space=edits&tag.user=ann", lambda _: None)
        self.assertEqual(sum(each["count"] for each in answers), 350)
        for server in servers:
            self.assertEqual(texts(server, "&space=edits"), {id: "once"})
            self.assertEqual("".join(patiently(server, "GET", path).json["tags"]), "01234567")

    def check_imports_and_filters(self, one: Server, two: Server) -> None:
        def load(server: Server, rows: str) -> list[int]:
            answer = patiently(server, "POST", "/v1/memories?space=sheets", b"id,text,n\n" + rows.encode(),
                               headers={"Content-Type": "text/csv"})
            return [answer.json[name] for name in ("new", "same", "replaced", "renamed")]

        self.assertEqual(load(two, "1,well,1\n2,pump,2\na,hail,3"), [3, 0, 0, 0])
        self.assertEqual(load(one, "1,vet,10\n2,pump,2\na,rain,3"), [1, 1, 1, 1])
        asked = {"or": [{"tags": {"n": {"gt": 9}}}, {"not": {"tags": {"n": {"in": [1, 2, 10]}}}}]}
        path = "/v1/memories?space=sheets&filter=" + quote(json.dumps(asked))
        hits = patiently(one, "POST", "/v1/search?space=sheets", asked).json["memories"]
        self.assertEqual(sorted(hit["text"] for hit in hits), ["rain", "vet"])
        self.assertEqual(patiently(two, "DELETE", path + "&dry_run=true").json["count"], 2)
        self.expect(patiently(one, "DELETE", path + "&max_count=1"), 409)
        self.assertEqual(patiently(one, "DELETE", path).json["deleted"], 2)
        self.assertEqual(texts(two, "&space=sheets"), {"1": "well", "2": "pump"})

    def check_whole_note(self, writer, reader):
        note = {"id": 'a/"b" \\ ü', "text": "Hail\n\x01 \U0001F33D", "time": "2026-05-03T14:00:00Z",
                "place": {"type": "Point", "coordinates": [15.1, 48.66]}, "tags": {"parcel": "17"},
                "vector": [0.5, -0.25, 3], "model": "m"}
        answer = patiently(writer, "POST", "/v1/memories?space=far", {"memories": [note]})
        revision = self.expect(answer, 200)["revision"]
        read = patiently(reader, "GET", f"/v1/memories?f=jsonl&space=far&revision={revision}").json
        self.assertEqual({**without_times(read), "revision": None}, {**note, "revision": None})
        search = {"vector": note["vector"], "model": "m", "bbox": [15, 48, 16, 49], "tags": note["tags"]}
        found = self.expect(patiently(reader, "POST", "/v1/search?space=far", search), 200)["memories"]
        self.assertEqual([(each["id"], each["revision"]) for each in found], [(note["id"], revision)])

    def check_times_of_writing(self, one, two):
        def write(server, name, **members):
            answer = patiently(server, "PUT", f"/v1/memories/{name}?space=when", {"text": "", **members})
            self.assertIn(answer.status, (200, 201), answer)
            return answer.json["revision"], answer.status

        def read(name, revision):
            path = f"/v1/memories/{name}?space=when&revision={revision}"
            notes = [self.expect(patiently(server, "GET", path), 200) for server in (one, two)]
            self.assertEqual(*notes)
            return notes[0]

        def seconds(text):
            return datetime.datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp()

        given = {"created": "2001-01-01T00:00:00Z", "updated": "2002-02-02T00:00:00.000002Z"}
        began = datetime.datetime.now().timestamp()
        first = read("a", write(one, "a", **given)[0])
        second = read("a", write(two, "a", **first)[0])
        self.assertEqual({first["updated"], second["created"]}, {first["created"]})
        self.assertTrue(began <= seconds(first["created"]) < seconds(second["updated"]), second)
        self.expect(patiently(one, "DELETE", "/v1/memories/a?space=when"), 200)
        self.assertGreater(seconds(read("a", write(two, "a")[0])["created"]), seconds(second["updated"]))

        note = {"id": "a", "text": "", "tags": {"one": ["x"], "who": ["bob", "ann"]}, **given}
        answer = patiently(one, "POST", "/v1/memories?space=when", lines([note]), headers=LINES)
        revision = self.expect(answer, 200)["revision"]
        self.assertEqual(read("a", revision), {**note, "revision": revision})
        # Writers at once, so that each server's store is behind.
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            replaced = list(pool.map(lambda server: write(server, "a", tags=note["tags"]), [one, two] * 12))
            created = list(pool.map(lambda server: write(server, "b")[1], [one, two] * 4))
        last = read("a", max(replaced)[0])
        self.assertEqual((last["created"], created.count(201)), (given["created"], 1))

        # The store as an earlier release has copied it.
        one.stop()
        with contextlib.closing(sqlite3.connect(one.data + "/notes/notes.db")) as store:
            store.executescript("DROP TRIGGER note_deleted; DROP INDEX note_with_offset;"
                                "DROP TABLE supplement; DROP TABLE listed_tag;"
                                "DELETE FROM tag; UPDATE note SET tags = NULL")
        await_ready(one.start())
        self.assertEqual(read("a", last["revision"]), last)
        one.stop()
        await_ready(one.start())
        self.assertNotIn("loading all notes", one.log())
