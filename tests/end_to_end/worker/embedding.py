"""Notes get vectors in the background, once, in each kind of log, and searches use them."""
import json
import re
import resource
import shutil
import tempfile
import time
import unittest

from endpoint import Endpoint, error
from stage import Worker

from etcd_cluster import PREFIX, Cluster, encode
from following import LINES, TOKENS, Case, lines, patiently
from harness import Server, wait_until

FAILING, WORKING = "embedding of notes is delayed", "embedding of notes has resumed"
QUERY = "the query"
NO_NOTES = QUERY, "test", "corn", "cattle"


def gauge(server, name):
    found = re.search(rf"^memories_{name} (\d+)$", server.ask("GET", "/metrics").body.decode(), re.MULTILINE)
    return found and int(found[1])


def await_vectors(*servers):
    for server in servers:
        patiently(server, "GET", "/v1/memories?limit=1")
        wait_until(lambda: gauge(server, "embeddings_waiting") == 0, "all notes to have their vectors")


def search(server, query):
    return patiently(server, "POST", "/v1/search", {"query": query, "limit": 1000}).json


def by_vector(server, query=QUERY):
    """The ids of the notes that have a vector of the model, the best first."""
    answer = wait_until(lambda: "warnings" not in (found := search(server, query)) and found, "the model to answer")
    return [hit["id"] for hit in answer["memories"] if "vector" in hit["found_by"]]


class WithModel(Case):
    @classmethod
    def setUpClass(cls):
        cls.endpoint = cls.enterClassContext(Endpoint())
        cls.keys = cls.enterClassContext(tempfile.TemporaryDirectory())
        cls.worker = cls.enterClassContext(Worker(cls.settings("first")))

    @classmethod
    def settings(cls, model):
        return {"models": [cls.endpoint.model("small", cls.keys, use="embeddings", model=model),
                           cls.endpoint.model("large", cls.keys)]}

    def setUp(self):
        self.endpoint.reset()

    def server(self, *options, worker=None):
        return self.enter(Server(*(worker or self.worker).server_options, *options, tokens=TOKENS))

    def write(self, server, texts):
        self.expect(patiently(server, "POST", "/v1/memories", lines({"id": text, "text": text} for text in texts),
                              headers=LINES), 200)

    def sent(self, model="first"):
        """The texts of notes that the model has been asked for."""
        return [text for request in self.endpoint.requests if request["model"] == model for text in request["input"]
                if text not in NO_NOTES]

    def check_changes_meanwhile(self, server):
        self.endpoint.hanging = True
        self.write(server, ["replaced maize", "deleted maize", "own maize", "kept cow"])
        wait_until(lambda: self.endpoint.waiting, "the model to be asked")
        self.put(server, "replaced%20maize", "", 200)
        self.expect(patiently(server, "DELETE", "/v1/memories/deleted%20maize"), 200)
        self.expect(patiently(server, "PUT", "/v1/memories/own%20maize", {"text": "own maize", "vector": [7]}), 200)
        before = patiently(server, "GET", "/v1/memories/kept%20cow")
        self.endpoint.hanging = False
        await_vectors(server)
        self.assertEqual(by_vector(server), ["kept cow"])
        self.assertEqual(patiently(server, "GET", "/v1/memories/own%20maize").json["vector"], [7])
        after = patiently(server, "GET", "/v1/memories/kept%20cow")
        self.assertEqual((after.body, after.headers["ETag"]), (before.body, before.headers["ETag"]))
        self.expect(patiently(server, "DELETE", "/v1/memories/kept%20cow",
                              headers={"If-Match": before.headers["ETag"]}), 200)
        self.assertEqual(by_vector(server), [])


class OwnStore(WithModel):
    def test_old_notes_get_vectors_once_and_again_for_another_model(self):
        texts = [f"note {number}" for number in range(150)] + ["maize", "cow"]
        plain = self.enter(Server())
        self.write(plain, texts)
        self.put(plain, "empty", "")
        self.assertEqual((search(plain, "corn")["memories"], gauge(plain, "embeddings_waiting")), ([], None))
        latest = search(plain, "")["memories"]
        plain.stop()

        worker = self.enter(Worker(self.settings("first")))
        server = self.enter(Server(*worker.server_options, data=plain.data))
        await_vectors(server)
        self.assertLessEqual(len(self.endpoint.requests), 10)
        self.assertEqual(search(server, "")["memories"], latest)
        server.stop()
        await_vectors(server.start())
        self.assertEqual(by_vector(server, "corn")[0], "maize")
        self.assertEqual(self.sent(), texts)

        # The server is not told, and the model keeps its name.
        worker.stop()
        worker.configure(self.settings("second"))
        worker.start(worker.port)
        self.write(server, ["new"])
        wait_until(lambda: '"second"' in server.log(), "the server to learn of the other model")
        await_vectors(server)
        self.assertEqual(self.sent("second"), texts + ["new"])
        found = by_vector(server, "cattle")
        self.assertEqual((found[0], len(found)), ("cow", len(texts) + 1))

    def test_a_note_that_changes_meanwhile_does_not_get_the_old_vector(self):
        self.check_changes_meanwhile(self.server())

    def test_texts_that_the_model_refuses_hold_up_no_others(self):
        def answer(exchange):
            if b"poison" in exchange.body:
                return exchange.reply(500, error("out of order"))
            self.endpoint.embed(exchange, json.loads(exchange.body))

        self.endpoint.failure, self.endpoint.longest = answer, 300
        server = self.server()
        notes = {"before": "cow", "long": "maize " + " äö€" * 5000, "bad": "poison", "after": "hail"}
        self.expect(server.ask("POST", "/v1/memories",
                               {"memories": [{"id": name, "text": text} for name, text in notes.items()]}), 200)
        await_vectors(server)
        self.assertEqual(sorted(by_vector(server)), ["after", "before", "long"])
        self.assertEqual(search(server, "poison")["memories"][0]["id"], "bad")
        self.assertEqual(max(len(text.encode()) for text in self.sent()), 1999)  # no half of a character
        self.assertIn('the note "bad" of the space default can\'t be embedded', server.log())
        self.assertNotIn(FAILING, server.log())
        server.stop()
        self.endpoint.reset()
        self.write(server.start(), ["later"])
        await_vectors(server)
        self.assertEqual((self.sent(), gauge(server, "embeddings_refused")), (["later"], 1))

    def test_a_text_that_is_too_long_is_shortened_at_once(self):
        self.endpoint.longest = 1500
        server = self.server()
        self.put(server, "long", "maize " * 500)
        await_vectors(server)
        self.assertEqual([len(request["input"][0]) for request in self.endpoint.requests], [2000, 1000])

    def test_an_endpoint_that_refuses_base64(self):
        def answer(exchange):
            if b"base64" in exchange.body:
                return exchange.reply(400, error("only float is supported"))
            self.endpoint.embed(exchange, json.loads(exchange.body))

        self.endpoint.failure = answer
        server = self.server()
        self.write(server, ["maize"])
        await_vectors(server)
        self.assertEqual(by_vector(server), ["maize"])

    def test_notes_wait_for_a_model_that_is_down(self):
        times = []

        def throttle(exchange):
            times.append(time.monotonic())
            exchange.reply(429, error("slow down"), headers={"Retry-After": 1})

        self.endpoint.failure = 500, error("out of order")
        server = self.server()
        self.write(server, ["maize", "cow"])
        wait_until(lambda: len(self.endpoint.requests) >= 3, "the server to try again")
        self.assertEqual(gauge(server, "embeddings_waiting"), 2)
        self.endpoint.failure = throttle
        wait_until(lambda: times, "the server to be throttled")
        self.endpoint.failure = lambda exchange: (times.append(time.monotonic()),
                                                  self.endpoint.embed(exchange, json.loads(exchange.body)))
        await_vectors(server)
        self.assertGreater(times[1] - times[0], 0.99)
        self.assertEqual(sorted(by_vector(server)), ["cow", "maize"])
        wait_until(lambda: WORKING in server.log(), "the log to tell")
        self.assertEqual((server.log().count(FAILING), server.log().count(WORKING)), (1, 1))

    def test_vectors_that_a_full_disk_refuses_are_kept(self):
        server = self.server()
        self.endpoint.hanging = True
        self.write(server, ["maize", "cow"])
        limits = resource.prlimit(server.process.pid, resource.RLIMIT_FSIZE)
        resource.prlimit(server.process.pid, resource.RLIMIT_FSIZE, (8192, limits[1]))
        self.endpoint.hanging = False
        wait_until(lambda: FAILING in server.log(), "the log to tell")
        resource.prlimit(server.process.pid, resource.RLIMIT_FSIZE, limits)
        await_vectors(server)
        self.assertEqual(self.sent(), ["maize", "cow"])

    def test_searches_go_by_words_while_the_model_hangs(self):
        def recall():
            call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                    "params": {"name": "recall", "arguments": {"query": "corn"}}}
            return server.ask("POST", "/mcp", call).json["result"]["structuredContent"]

        server = self.server()
        self.write(server, ["maize", "cow"])
        await_vectors(server)
        self.endpoint.hanging = True
        answer = search(server, "cow")
        self.assertEqual([(hit["id"], hit["found_by"]) for hit in answer["memories"]], [("cow", ["text"])])
        self.assertIn("full-text only", answer["warnings"][0])
        wait_until(lambda: "a recent request" in recall()["warnings"][0], "a search that does not ask the model")
        self.endpoint.hanging = False
        self.assertEqual(wait_until(lambda: recall()["memories"], "the model to be asked again")[0]["id"], "maize")
        self.expect(server.ask("POST", "/v1/memories", answer), 200)

    def test_a_chat_gets_its_notes_by_meaning(self):
        def chat():
            return server.ask("POST", "/v1/chat/completions",
                              {"messages": [{"role": "user", "content": "corn"}], "memories": {"limit": 1}})

        server = self.server()
        self.write(server, ["maize", "cow"])
        await_vectors(server)
        self.assertEqual(wait_until(lambda: chat().json["memories"], "the model to answer in time"), ["maize"])
        self.endpoint.longest = 1
        answer = chat()
        self.assertEqual((answer.json["memories"], answer.headers["Memories-Search"]), ([], "words-alone"))


class WithReplicas(WithModel):
    def test_only_the_primary_embeds(self):
        token = self.enter(tempfile.NamedTemporaryFile("w"))
        print("replica", file=token, flush=True)
        primary = self.server()
        options = "--primary", f"127.0.0.1:{primary.port}", "--primary-token", token.name
        replica = self.server(*options)
        self.check_changes_meanwhile(replica)
        self.endpoint.reset()
        page = primary.ask("GET", "/v1/changes").json
        self.write(replica, ["maize", "cow"])
        await_vectors(replica, late := self.server(*options))
        for server in replica, late:
            self.assertEqual(by_vector(server, "corn"), ["maize", "cow"])
        self.assertEqual(self.sent(), ["maize", "cow"])

        # Followers that do not ask for embeddings get only their revisions.
        path = f"/v1/changes?after={page['revision']}&history={page['history']}"
        page = primary.ask("GET", path).json
        self.assertEqual([change["memory"] for change in page["changes"]], [{"text": "maize"}, {"text": "cow"}])
        written = page["changes"][0]["revision"]
        page = primary.ask("GET", f"/v1/changes?after={written}&wait=25", token="replica").json
        self.assertEqual((page["changes"], page["revision"]), ([], written + 1))
        self.assertEqual(primary.ask("GET", path, token="ann", headers={"Memories-Embeddings": "true"}).json["changes"],
                         [])
        change = primary.ask("GET", path, headers={"Memories-Embeddings": "true"}).json["changes"][-1]
        self.assertEqual((change["embedding"]["of"], change["embedding"]["model"]), (written, "first"))
        self.expect(primary.ask("POST", "/v1/changes", lines([change]), "replica", LINES), 400, "only the server")


@unittest.skipUnless(shutil.which("etcd"), "etcd is not installed (apt-get install etcd-server)")
class WithEtcd(WithModel):
    def setUp(self):
        super().setUp()
        self.member = self.enter(Cluster(1)).members[0]

    def vector_keys(self):
        return {key.removeprefix(PREFIX + "vectors/default/") for key in self.member.keys() if "/vectors/" in key}

    def lease(self):
        pairs = self.member.do("kv/range", key=encode(PREFIX + "embedder")).get("kvs")
        return pairs and pairs[0]["lease"]

    def test_a_server_takes_up_the_lease_that_it_has_left(self):
        server = self.server("--etcd", self.member.address, "--node", "node1")
        left = self.member.do("lease/grant", TTL=3600)["ID"]
        self.member.do("kv/put", key=encode(PREFIX + "embedder"), value=encode("node1"), lease=left)
        self.write(server, ["maize"])
        await_vectors(server)
        self.assertEqual(self.lease(), left)

    def test_one_server_embeds_and_another_takes_over(self):
        first = self.server("--etcd", self.member.address)
        self.check_changes_meanwhile(first)
        self.assertEqual(self.vector_keys(), set())
        self.endpoint.reset()
        second, third = (self.server("--etcd", self.member.address) for _ in range(2))
        texts = [f"note {number}" for number in range(100)]
        self.write(second, texts)
        await_vectors(first, second, third)
        self.assertEqual(self.vector_keys(), set(texts))

        # Without its lease a server would keep the turn for ever. Revoking it spares the test the wait.
        first.kill()
        self.assertEqual(self.member.do("lease/timetolive", ID=self.lease())["grantedTTL"], "30")
        self.member.do("lease/revoke", ID=self.lease())
        self.write(third, ["maize"])
        await_vectors(second, third)
        self.assertEqual(by_vector(second, "corn"), by_vector(third, "corn"))
        self.assertEqual(self.sent(), texts + ["maize"])

        emptied = {"memories": [{"id": text, "text": ""} for text in texts]}
        self.expect(patiently(second, "POST", "/v1/memories", emptied), 200)
        self.assertEqual(self.vector_keys(), {"maize"})
        self.member.do("kv/deleterange", key=encode(PREFIX + "vectors/default/maize"))
        wait_until(self.vector_keys, "the note to be embedded again")
        second.stop()
        third.stop()

        # As a server that knows no embeddings replaces a note.
        self.member.put(PREFIX + "notes/default/maize", '{"position":0,"memory":{"text":""}}')
        await_vectors(self.server("--etcd", self.member.address))
        self.assertEqual(self.vector_keys(), set())

    def test_a_full_quota_pauses_it_before_the_model_is_paid(self):
        self.write(self.enter(Server("--etcd", self.member.address)), ["maize"])
        self.member.put("ballast", "x" * 900_000)
        wait_until(lambda: int(self.member.do("maintenance/status")["dbSizeInUse"]) > 900_000, "etcd to count it")
        server = self.server("--etcd", self.member.address, "--etcd-quota-mib", "1")
        wait_until(lambda: "stops writing embeddings when etcd is 70 % full" in server.log(), "the log to tell")
        self.assertEqual((self.sent(), gauge(server, "embeddings_waiting")), ([], 1))


if __name__ == "__main__":
    unittest.main()
