"""/mcp message by message: what the protocol demands of a server, and what the tools do with good and bad arguments."""
import base64
import json
import random
import unittest

import harness

OLD, NEW = "2025-11-25", "2026-07-28"
LEGACY = OLD, "2025-06-18", "2025-03-26", "2024-11-05", "2024-10-07"
VERSION_KEY, CAPABILITIES_KEY = "io.modelcontextprotocol/protocolVersion", "io.modelcontextprotocol/clientCapabilities"
TOKENS = {"reader": ("read", "default"), "ann": ("write", "ann"), "bob": ("write", "bob"), "many": ("write", "many")}
server = harness.Server(tokens=TOKENS)


def setUpModule():
    unittest.enterModuleContext(server)


def post(body, headers=None, token=harness.TOKEN):
    return server.ask("POST", "/mcp", body, token, {"Content-Type": "application/json", **(headers or {})})


def message(method, **params):
    return {"jsonrpc": "2.0", "id": 7, "method": method, "params": params}


def ask_new(method, headers=None, meta=None, **params):
    """A header that is None is left out."""
    sent = {"MCP-Protocol-Version": NEW, "Mcp-Method": method, "Mcp-Name": params.get("name"), **(headers or {})}
    body = message(method, _meta=meta or {VERSION_KEY: NEW, CAPABILITIES_KEY: {}}, **params)
    return post(body, {name: value for name, value in sent.items() if value is not None})


def call(name, arguments, token=harness.TOKEN):
    return post(message("tools/call", name=name, arguments=arguments), token=token).json["result"]


def recall(arguments, token):
    return [memory["id"] for memory in call("recall", arguments, token)["structuredContent"]["memories"]]


class Protocol(unittest.TestCase):
    def assert_error(self, answer, status, code):
        self.assertEqual((answer.status, answer.json["error"]["code"]), (status, code), answer)

    def test_initialize_agrees_on_a_revision_that_has_the_handshake(self):
        for asked, agreed in *zip(LEGACY, LEGACY), ("2023-01-01", OLD), (NEW, OLD), (None, OLD):
            answer = post(message("initialize", protocolVersion=asked, capabilities={}))
            self.assertEqual(answer.json["result"]["protocolVersion"], agreed)
            self.assertNotIn("Mcp-Session-Id", answer.headers)
            self.assertIn("result", post(message("tools/list"), {"MCP-Protocol-Version": agreed}).json)

    def test_a_batch_answers_its_requests(self):
        ping, notification = message("ping"), {"jsonrpc": "2.0", "method": "notifications/initialized"}
        batch = [notification, {**ping, "id": 1}, [ping], notification, message("tools/call", name="recall"),
                 notification]
        for headers in {}, {"MCP-Protocol-Version": "2025-03-26"}:
            answer = post(batch, headers)
            self.assertEqual((answer.status, [(each.get("id"), "result" in each) for each in answer.json]),
                             (200, [(1, True), (None, False), (7, True)]))
        answer = post([notification] * 2)
        self.assertEqual((answer.status, answer.body), (202, b""))
        for revision in "2025-06-18", NEW:
            self.assert_error(post([ping], {"MCP-Protocol-Version": revision}), 400, -32600)

    def test_the_id_comes_back_as_it_was_sent(self):
        for id in 0, -3, 2**70, "", 'a "b" \\ \0 ü':
            self.assertEqual(post({**message("ping"), "id": id}).json, {"jsonrpc": "2.0", "id": id, "result": {}})

    def test_a_notification_is_accepted_and_changes_nothing(self):
        note = {"id": "notified", "text": "x"}
        for body in {"method": "notifications/initialized"}, {
                "method": "tools/call", "params": {"name": "remember", "arguments": note}}:
            answer = post({"jsonrpc": "2.0", **body})
            self.assertEqual((answer.status, answer.body), (202, b""))
        self.assertEqual(server.ask("GET", "/v1/memories/notified").status, 404)

    def test_a_misspelt_space_is_not_the_default_one(self):
        body = message("tools/call", name="remember", arguments={"id": "astray", "text": "x"})
        answer = server.ask("POST", "/mcp?spcae=ann", body)
        self.assertEqual((answer.status, answer.json["error"]["param"]), (400, "spcae"))
        self.assertEqual(server.ask("GET", "/v1/memories/astray").status, 404)

    def test_what_is_not_json(self):
        for body in b"", b"{", b'{"jsonrpc": "2.0"} x', b'{"method": "\xff"}', b"[" * 100000:
            self.assert_error(post(body), 400, -32700)

    def test_what_is_not_a_request(self):
        ping = message("ping")
        for body in [], [ping] * 101, 5, {}, {**ping, "jsonrpc": "1.0"}, {**ping, "id": None}, {**ping, "id": 1.5}, \
                {**ping, "method": 5}, {**ping, "params": []}:
            self.assert_error(post(body), 400, -32600)

    def test_a_method_belongs_to_its_revisions(self):
        for method in "resources/list", "server/discover":
            self.assert_error(post(message(method), {"MCP-Protocol-Version": OLD}), 200, -32601)
        for method in "resources/list", "initialize", "ping":
            self.assert_error(ask_new(method), 404, -32601)

    def test_an_unknown_revision_is_told_the_known_ones(self):
        headers = {"MCP-Protocol-Version": "2099-01-01"}
        for answer in post(message("ping"), headers), ask_new("tools/list", headers, {VERSION_KEY: "2099-01-01"}):
            self.assert_error(answer, 400, -32022)
            self.assertEqual(answer.json["error"]["data"]["requested"], "2099-01-01")
            self.assertLessEqual({OLD, NEW}, set(answer.json["error"]["data"]["supported"]))

    def test_headers_must_agree_with_the_body(self):
        for name, other in ("MCP-Protocol-Version", OLD), ("Mcp-Method", "tools/list"), ("Mcp-Name", "recall"):
            for value in other, None:
                answer = ask_new("tools/call", {name: value}, name="remember", arguments={"id": "sly", "text": "x"})
                self.assert_error(answer, 400, -32020)
                self.assertIn(name, answer.json["error"]["message"])
        self.assertEqual(server.ask("GET", "/v1/memories/sly").status, 404)

    def test_a_name_may_come_in_base64(self):
        def encoded(name):
            return {"Mcp-Name": f"=?base64?{base64.b64encode(name).decode()}?="}

        self.assertEqual(ask_new("tools/call", encoded(b"recall"), name="recall").json["result"]["isError"], False)
        self.assert_error(ask_new("tools/call", encoded(b"forget"), name="recall"), 400, -32020)

    def test_the_new_revision_requires_its_metadata(self):
        for meta in {VERSION_KEY: NEW}, {CAPABILITIES_KEY: {}}:
            self.assert_error(ask_new("tools/list", meta=meta), 400, -32602)

    def test_the_list_of_tools_is_not_for_shared_caches(self):
        self.assertEqual(ask_new("tools/list").json["result"]["cacheScope"], "private")

    def test_a_call_needs_a_tool_and_an_object(self):
        for params in {}, {"name": 5}, {"name": "dream"}, {"name": "recall", "arguments": [1]}:
            self.assert_error(post(message("tools/call", **params)), 200, -32602)

    def test_each_damaged_request_gets_a_whole_answer_or_none(self):
        chance = random.Random(1)
        meta = {VERSION_KEY: NEW, CAPABILITIES_KEY: {}}
        whole = json.dumps(message("tools/call", _meta=meta, name="recall", arguments={"query": "ü", "limit": 1}))
        headers = {"MCP-Protocol-Version": NEW, "Mcp-Method": "tools/call", "Mcp-Name": "recall"}
        statuses = set()
        for _ in range(500):
            body = bytearray(whole.encode())
            at = chance.randrange(len(body))
            body[at:at + chance.randrange(3)] = chance.choice([b"", b"1", b'"', b"\\", b"\xc3", b"\0", b"{}", b"%s"])
            answer = post(bytes(body), headers)
            statuses.add(answer.status)
            if answer.status != 202:
                self.assertEqual(len({"result", "error"} & set(answer.json)), 1, body)
        self.assertEqual(statuses, {200, 202, 400})

    def test_who_gets_no_answer(self):
        self.assertEqual([server.ask(method, "/mcp").status for method in ("GET", "DELETE")], [405, 405])
        self.assertEqual(post(message("ping"), token=None).status, 401)
        self.assertEqual(post(message("ping"), {"Origin": "https://other.example"}).status, 403)


class Tools(unittest.TestCase):
    def assert_mistake(self, result, *words):
        self.assertTrue(result["isError"], result)
        self.assertNotIn("structuredContent", result)
        for word in words:
            self.assertIn(word, result["content"][0]["text"])

    def test_a_memory_is_the_note_of_the_other_routes(self):
        self.assertFalse(call("remember", {"id": "well", "text": "dry"})["structuredContent"]["replaced"])
        result = call("remember", {"id": "well", "text": "full"})["structuredContent"]
        self.assertTrue(result["replaced"])
        note = server.ask("GET", "/v1/memories/well").json
        self.assertEqual((note["text"], note["revision"]), ("full", result["revision"]))
        call("forget", {"id": "well"})
        self.assertEqual(server.ask("GET", "/v1/memories/well").status, 404)

    def test_spaces_and_filters(self):
        call("remember", {"id": "a", "text": "hail", "tags": {"parcel": "17"}, "time": "2026-05-03"}, "ann")
        call("remember", {"id": "b", "text": "hail", "place": {"type": "Point", "coordinates": [15, 48]}}, "ann")
        self.assertEqual(recall({}, "ann"), ["b", "a"])
        self.assertEqual(recall({"query": "hail", "tags": {"parcel": "17"}}, "ann"), ["a"])
        self.assertEqual(recall({"datetime": "2026-05-01/.."}, "ann"), ["a"])
        self.assertEqual(recall({"bbox": [14, 47, 16, 49]}, "ann"), ["b"])
        self.assertEqual(recall({"query": "hail"}, "bob"), [])
        self.assert_mistake(call("forget", {"id": "a"}, "bob"), "recall")

    def test_limits_are_those_of_the_description(self):
        lines = b'{"text": "rain"}\n' * 150
        server.ask("POST", "/v1/memories", lines, "many", {"Content-Type": "application/x-ndjson"})
        tool, = post(message("tools/list"), token="reader").json["result"]["tools"]
        limit = tool["inputSchema"]["properties"]["limit"]
        self.assertEqual(len(recall({"query": "rain"}, "many")), limit["default"])
        self.assertEqual(len(recall({"query": "rain", "limit": 150}, "many")), limit["maximum"])

    def test_a_reader_changes_nothing(self):
        call("remember", {"id": "kept", "text": "first"})
        self.assert_mistake(call("remember", {"id": "kept", "text": "second"}, "reader"), "token")
        self.assert_mistake(call("forget", {"id": "kept"}, "reader"), "token")
        self.assertEqual(server.ask("GET", "/v1/memories/kept").json["text"], "first")

    def test_a_mistake_names_its_argument(self):
        revision = server.ask("GET", "/v1/memories").json["revision"]
        for tool, arguments, name in (
                ("remember", {}, "text"), ("remember", {"text": "x", "time": "yesterday"}, "time"),
                ("remember", {"text": "x", "place": "Vienna"}, "place"), ("remember", {"text": "x", "mood": 1}, "mood"),
                ("recall", {"bbox": [1, 2]}, "bbox"), ("recall", {"limit": "ten"}, "limit"), ("forget", {}, "id"),
                ("forget", {"id": 5}, "id"), ("forget", {"id": "kept\0"}, "id"), ("forget", {"id": "x" * 999}, "id"),
                ("forget", {"id": "kept", "tags": {"a": "b"}}, "tags")):
            with self.subTest(json.dumps(arguments)):
                self.assert_mistake(call(tool, arguments), name)
        self.assertEqual(server.ask("GET", "/v1/memories").json["revision"], revision)


class InUse(unittest.TestCase):
    """Each test has a space of its own."""
    POINT = {"type": "Point", "coordinates": [15.1, 48]}
    TEA = {"text": "Ann likes tea", "place": POINT, "time": "2026-05-03T14:00:00Z", "tags": {"user": "ann"}}

    def ask(self, method, path, body=None):
        return server.ask(method, f"{path}?space={self._testMethodName[:50]}", body).json

    def result(self, name, arguments):
        result = self.ask("POST", "/mcp", message("tools/call", name=name, arguments=arguments))["result"]
        self.assertLess(len(result["content"][0]["text"].encode()), 31000)
        return result

    def use(self, name, **arguments):
        result = self.result(name, arguments)
        self.assertFalse(result["isError"], result)
        return result["structuredContent"]

    def stored(self, **arguments):
        note = self.ask("GET", "/v1/memories/" + self.use("remember", **arguments)["id"])
        return {name: note[name] for name in self.TEA if name in note}

    def ids(self, **arguments):
        return "".join(sorted(memory["id"] for memory in self.use("recall", **arguments)["memories"]))

    def pages(self, **arguments):
        yield (page := self.use("recall", **arguments))
        while "next_offset" in page:
            yield (page := self.use("recall", **arguments, offset=page["next_offset"]))

    def test_a_correction_keeps_what_it_is_not_given(self):
        self.use("remember", id="a", **self.TEA)
        for number, nothing in enumerate((None, "", {}, [], "null")):
            self.assertEqual(self.stored(id="a", text=number, place=nothing, time=nothing, tags=nothing),
                             {**self.TEA, "text": str(number)})
        self.assertEqual(self.stored(id="a", tags={"kind": ["x", "y"]})["tags"], {"user": "ann", "kind": ["x", "y"]})
        self.assertEqual(self.stored(id="a", tags={"kind": []}, remove="time"),
                         {"text": "4", "place": self.POINT, "tags": {"user": "ann"}})
        self.assertEqual(self.stored(id="a", text="", tags={"b": "c"}, remove=["place", "tags"]),
                         {"text": "4", "tags": {"b": "c"}})
        for arguments in {"id": "b", "time": "2026-05"}, {"id": "a", "remove": "text"}, {"text": "x", "remove": "time"}:
            self.assertTrue(self.result("remember", arguments)["isError"], arguments)

    def test_another_unicode_spelling_is_the_same_memory(self):
        spellings = ["\u00e9\u00fc", "e\u0301u\u0308", "\u00e9u\u0308"]
        for number, stored in enumerate(spellings):
            first = self.use("remember", text=f"{number} {stored}", tags={stored: stored})["id"]
            for given in spellings:
                self.assertEqual(self.use("remember", text=f"{number} {given}", tags={given: given})["id"], first)
            self.assertNotIn("already_known", self.use("remember", text=f"{number} eu", tags={stored: stored}))

    def test_the_same_memory_is_stored_once(self):
        tea = {**self.TEA, "tags": {"user": "ann", "kind": ["x", "y"]}}
        revision = self.ask("PUT", "/v1/memories/a", tea)["revision"]
        self.ask("PUT", "/v1/memories/other", {"text": "x"})
        server.stop()
        server.start()
        for same in ({}, {"tags": {"kind": ["y", "x"], "user": ["ann"]}}, {"time": "2026-05-03T16:00:00+02:00"},
                     {"place": '{"coordinates": [15.10, 48.0], "type": "Point"}'}, {"text": f" {tea['text']}\n"}):
            self.assertEqual(self.use("remember", **{**tea, **same}),
                             {"id": "a", "revision": revision, "replaced": False, "already_known": True})
        for other in ({"tags": {"user": "x", "kind": ["ann", "y"]}}, {"time": None}, {"time": tea["time"] + "/.."},
                      {"place": {"lon": 15.1, "lat": 49}}, {"place": None}):
            self.assertNotIn("already_known", self.use("remember", **{**tea, **other}))
        self.use("remember", id="a", text="Ann likes coffee")
        self.assertEqual(self.use("remember", **{**tea, "text": "Ann likes coffee"})["id"], "a")
        for _ in range(70):  # so often that the index is compacted
            again = self.use("remember", **tea)
            self.assertEqual((again["replaced"], self.use("remember", **tea)["id"]), (False, again["id"]))
            self.use("forget", id=again["id"])
        self.assertEqual(self.use("remember", text="x")["id"], "other")

    def test_forgetting_by_filter_takes_no_more_than_is_meant(self):
        for id, user in ("a", "ann"), ("b", ["bob", "ann"]), ("c", "cy"):
            self.use("remember", id=id, text="tea", tags={"user": user, "app": "x"})
        for arguments in ({"tags": {}, "datetime": "", "id": ""}, {"tags": {"app": "x", "user": None}},
                          {"tags": {"app": "x", "user": []}}, {"tags": {"app": "x"}, "query": "coffee"},
                          {"tags": {"app": "x"}, "limit": 1}, {"created": "../.."}):
            self.assertTrue(self.result("forget", arguments)["isError"], arguments)
        self.assertEqual(self.use("forget", created="../2020-01-01")["count"], 0)
        self.assertEqual(self.use("forget", tags={"user": "ann"})["count"], 2)
        self.assertEqual(self.ids(), "c")

    def test_arguments_in_other_forms(self):
        self.use("remember", id="a", **self.TEA)
        self.use("remember", id="b", text="Room 17", tags=["work", "urgent"])
        for ids, name, values in (
                ("a", "tags", ('{"user": "ann"}', ["user=ann"], '["user: ann"]', [{"user": "ann"}],
                               [{"key": "user", "value": "ann"}])),
                ("a", "bbox", ("[15, 47, 16, 49]", "15,47,16,49", ["15", "47", "16", "49"])),
                ("a", "datetime", ("2026-05", 2026, "2026", "2026-05-03T14:00Z")),
                ("a", "datetime", ({"start": "2026-05", "end": "2026-06"}, '{"from": 2026}')),
                ("", "datetime", ({"to": "2025"},)), ("a", "tags", ("user=ann",)), ("b", "tags", ("work",)),
                ("a", "bbox", ({"north": 49, "south": "47", "east": 16, "west": 15},)),
                ("b", "limit", ("1", 1.0, " 1 ")), ("b", "tags", (["work"],)), ("b", "id", (["b"],)),
                ("ab", "query", ("*", " ", "", [])), ("ab", "bbox", ("", [], "[]", {}, "None")), ("b", "query", (17,))):
            for value in values:
                self.assertEqual(self.ids(**{name: value}), ids, value)
        for arguments in '{"limit": "1"}', "", [], None:
            self.assertFalse(self.result("recall", arguments)["isError"], arguments)
        for place in {"lat": "48", "lng": 15.1}, {"type": "Feature", "geometry": self.POINT}:
            self.assertEqual(self.stored(text="{}", place=place), {"text": "{}", "place": self.POINT})
        self.assertEqual(self.stored(text="null", tags=["a=1", "12:30", "a=ü", "https://x"])["tags"],
                         {"a": ["1", "ü"], "tags": ["12:30", "https://x"]})
        self.assertEqual(self.stored(text="x", time="2026-05-03T14:00+0530/2026-05-04T14:00:01.5-07")["time"],
                         "2026-05-03T14:00:00+05:30/2026-05-04T14:00:01.5-07:00")
        for arguments in ({"place": [15, 48]}, {"tags": [["a"]]}, {"tags": '{"a": "b"}, "id": "a"'}, {"tags": "a,b"},
                          {"time": {"start": "2026", "until": "2027"}}, {"time": {"start": ""}}):
            self.assertTrue(self.result("remember", {"text": "x", **arguments})["isError"], arguments)

    def test_pages_have_each_hit_once_and_show_what_was_asked(self):
        filler = "Nothing of weight was said. " * 300
        notes = [{"id": f"{number:02}", "text": f"{filler}Drainage {number}. {filler}" if number % 2 else "drainage"}
                 for number in range(50)]
        self.ask("POST", "/v1/memories", {"memories": notes})
        for limit in 7, 100:
            hits = [hit for page in self.pages(query="Was drainage said?", limit=limit) for hit in page["memories"]]
            self.assertEqual(sorted(hit["id"] for hit in hits), [note["id"] for note in notes])
            for hit in hits:
                self.assertIn("rainage", hit["text"])
                self.assertEqual("cut" in hit, hit["text"] != notes[int(hit["id"])]["text"])
        self.assertIn("other words", self.use("recall", query="zebra")["hint"])

    def test_all_that_is_cut_can_be_read(self):
        line = {"type": "LineString", "coordinates": [[number / 64, 1.5] for number in range(3500)]}
        for part, value in (("text", 'ü"\x01\n🌽' * 7000), ("place", line),
                            ("tags", {"a": "\\" * 60000, "user": "ann"})):
            self.ask("PUT", "/v1/memories/a", {"text": "x", part: value})
            answer = self.use("recall")
            hit, = answer["memories"]
            self.assertEqual(hit["cut"], [part])
            self.assertIn("its id", answer["hint"])
            pieces = [page.get("json") or page["memories"][0]["text"] for page in self.pages(id="a", part=part)]
            self.assertEqual("".join(pieces) if part == "text" else json.loads("".join(pieces)), value)
            self.assertEqual(hit.get("bbox"), [0, 1.5, 3499 / 64, 1.5] if part == "place" else None)
        self.assertEqual(hit["tags"], {"user": "ann"})


if __name__ == "__main__":
    unittest.main()
