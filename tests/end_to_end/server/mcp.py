"""/mcp message by message: what the protocol demands of a server, and what the tools do with good and bad arguments."""
import base64
import json
import random
import unittest

import harness

OLD, NEW = "2025-11-25", "2026-07-28"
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
        for asked, agreed in (OLD, OLD), ("2025-06-18", "2025-06-18"), ("2024-11-05", OLD), (NEW, OLD):
            answer = post(message("initialize", protocolVersion=asked, capabilities={}))
            self.assertEqual(answer.json["result"]["protocolVersion"], agreed)
            self.assertNotIn("Mcp-Session-Id", answer.headers)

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
        for body in [ping], 5, {}, {**ping, "jsonrpc": "1.0"}, {**ping, "id": None}, {**ping, "id": 1.5}, \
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
        for params in {}, {"name": 5}, {"name": "dream"}, {"name": "recall", "arguments": []}:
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
                ("forget", {"id": "kept", "tags": {}}, "tags")):
            with self.subTest(json.dumps(arguments)):
                self.assert_mistake(call(tool, arguments), name)
        self.assertEqual(server.ask("GET", "/v1/memories").json["revision"], revision)


if __name__ == "__main__":
    unittest.main()
