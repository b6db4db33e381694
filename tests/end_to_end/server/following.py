"""What the tests of servers that follow a log have in common."""
import contextlib
import json
import signal
import unittest

from harness import wait_until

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

    def check_whole_note(self, writer, reader):
        note = {"id": 'a/"b" \\ ü', "text": "Hail\n\x01 \U0001F33D", "time": "2026-05-03T14:00:00Z",
                "place": {"type": "Point", "coordinates": [15.1, 48.66]}, "tags": {"parcel": "17"},
                "vector": [0.5, -0.25, 3], "model": "m"}
        answer = patiently(writer, "POST", "/v1/memories?space=far", {"memories": [note]})
        revision = self.expect(answer, 200)["revision"]
        read = patiently(reader, "GET", f"/v1/memories?f=jsonl&space=far&revision={revision}").json
        self.assertEqual({**read, "vector": None, "revision": None}, {**note, "vector": None, "revision": None})
        search = {"vector": note["vector"], "model": "m", "bbox": [15, 48, 16, 49], "tags": note["tags"]}
        found = self.expect(patiently(reader, "POST", "/v1/search?space=far", search), 200)["memories"]
        self.assertEqual([(each["id"], each["revision"]) for each in found], [(note["id"], revision)])
