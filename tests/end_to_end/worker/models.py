"""Chats and embeddings pass through server and worker to an endpoint, and its answers and errors come back."""
import base64
import contextlib
import http.client
import json
import random
import socket
import tempfile
import unittest

from endpoint import KEY, Endpoint, begin_stream, embedding, error, packed, send_chunk
from stage import Server, server_with

import harness  # stage.py has put it on the path

CHAT, EMBEDDINGS = "/v1/chat/completions", "/v1/embeddings"
TOKENS = {"reader": ("read", "default"), "anna": ("write", "anna"), "ben": ("write", "ben")}
endpoint = server = None


def setUpModule():
    global endpoint, server
    endpoint = unittest.enterModuleContext(Endpoint())
    keys = unittest.enterModuleContext(tempfile.TemporaryDirectory())
    closed = unittest.enterModuleContext(socket.socket())
    closed.bind(("127.0.0.1", 0))
    with open(f"{keys}/wrong", "w") as file:
        file.write("sk-an-old-key")
    server = unittest.enterModuleContext(server_with({"models": [
        endpoint.model("large", keys, model="their-large"),
        endpoint.model("locked", keys, key_file=f"{keys}/wrong"),
        endpoint.model("away", keys, url=f"http://127.0.0.1:{closed.getsockname()[1]}/v1"),
        endpoint.model("small", keys, model="their-small", use="embeddings"),
        endpoint.model("short", keys, model="their-small", use="embeddings", dimensions=8),
        endpoint.model("file", keys, use="embeddings", digest="ab" * 32),
    ]}, tokens=TOKENS))


def question(text="one two three", **members):
    return {"model": "large", "messages": [{"role": "user", "content": text}], **members}


def asked(model="their-large"):
    """What the endpoint has got for one model. Vectors for notes are asked for at any time."""
    return [request for request in endpoint.requests if request["model"] == model]


@contextlib.contextmanager
def sending(body, token=harness.TOKEN):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", server.port, timeout=harness.PATIENCE_S)) as client:
        client.request("POST", CHAT, json.dumps(body), {"Authorization": f"Bearer {token}"})
        yield client


def next_event(response):
    while (line := response.readline()) == b"\n":
        pass
    data = line.removeprefix(b"data: ").strip()
    return data if data in (b"[DONE]", b"") else json.loads(data)


class Case(unittest.TestCase):
    def setUp(self):
        endpoint.reset()

    def assert_error(self, answer, status, code, words="", param=None):
        self.assertEqual((answer.status, answer.json["error"]["code"], answer.json["error"]["param"]),
                         (status, code, param), answer)
        self.assertIn(words, answer.json["error"]["message"])


class Listing(Case):
    def test_models_have_their_use_and_the_mark_of_their_vectors(self):
        models = server.ask("GET", "/v1/models", token="reader").json["data"]
        self.assertEqual([(model["id"], model["use"], model.get("vectors")) for model in models[2:]],
                         [("away", "chat", None), ("small", "embeddings", "their-small"),
                          ("short", "embeddings", "their-small@8"), ("file", "embeddings", "file:" + "ab" * 32)])
        self.assertEqual(server.ask("GET", "/v1/models/large").json, models[0])
        self.assert_error(server.ask("GET", "/v1/models/x"), 404, "model_not_found", "large, locked", "model")

    def test_a_server_without_a_worker_has_none(self):
        with Server() as alone:
            self.assertEqual(alone.ask("GET", "/v1/models").json, {"object": "list", "data": []})
            self.assert_error(alone.ask("POST", CHAT, question()), 404, "model_not_found", "server.models")


class Requests(Case):
    def test_only_the_name_and_the_key_change(self):
        members = b'"seed":12345678901234567890123,"top_p":1.50e0,"x":{"model" : "\\u00e9"},"stop":null'
        answer = server.ask("POST", CHAT, b'{"mod\\u0065l":"large",%s,"messages":[{"content":"a"}]}' % members,
                            headers={"Cookie": "c", "X-Api-Key": harness.TOKEN})
        self.assertEqual((answer.json["model"], answer.json["choices"][0]["message"]["content"]), ("large", "a"))
        [(_, _, headers, body)] = [seen for seen in endpoint.seen if seen[1] == CHAT]
        self.assertEqual(body, b'{%s,"messages":[{"content":"a"}],"model":"their-large"}' % members)
        self.assertEqual((headers["Authorization"], headers["Cookie"]), (f"Bearer {KEY}", None))
        self.assertNotIn("token-", str(headers))

    def test_without_a_name_the_first_model_of_that_use_answers(self):
        self.assertEqual(server.ask("POST", CHAT, question(model=None)).json["model"], "large")
        self.assertEqual(server.ask("POST", EMBEDDINGS, {"input": "a"}).json["model"], "small")

    def test_what_is_wrong_reaches_no_endpoint(self):
        for path, body, status, code, param in [
            (CHAT, b"", 400, "invalid_json", None),
            (EMBEDDINGS, b"", 400, "invalid_json", None),
            (CHAT, b"[]", 400, "invalid_value", None),
            (CHAT, b'{"model":"large","model":"dear"}', 400, "invalid_value", "model"),
            (CHAT, question(model=5), 400, "invalid_value", "model"),
            (CHAT, question(model="their-large"), 404, "model_not_found", "model"),
            (CHAT, question(model="small"), 400, "invalid_value", "model"),
            (CHAT, question(stream="yes"), 400, "invalid_value", "stream"),
            (CHAT, question(memories=["hail"]), 400, "invalid_value", "memories"),
            (CHAT, question(memories={"space": "ben"}), 400, "invalid_value", "memories.space"),
            (CHAT, question(memories={"bbox": [1]}), 400, "invalid_value", "memories.bbox"),
            (CHAT, question([], memories=True), 400, "invalid_value", "messages[0].content"),
            (CHAT, question(messages=[{"role": "system"}], memories=True), 400, "invalid_value", "messages"),
            (CHAT, {"memories": True}, 400, "invalid_value", "messages"),
            (EMBEDDINGS, {"model": "large", "input": "a"}, 400, "invalid_value", "model"),
            (EMBEDDINGS, {"input": "a", "encoding_format": "int8"}, 400, "invalid_value", "encoding_format"),
        ]:
            with self.subTest(body):
                self.assert_error(server.ask("POST", path, body), status, code, param=param)
        for path in CHAT, EMBEDDINGS:
            self.assertEqual(server.ask("POST", path, question(), token="reader").status, 403)
        self.assertEqual(asked(), [])

    def test_vectors_come_as_they_were_asked_for(self):
        vectors = [embedding(text, "their-small") for text in ("hail", "a well")]
        for endpoint.encoding in "float", "base64":
            for wanted in None, "float", "base64":
                data = server.ask("POST", EMBEDDINGS, {"input": ["hail", "a well"], "encoding_format": wanted}).json
                read = base64.b64decode if wanted == "base64" else packed
                self.assertEqual([(item["index"], read(item["embedding"])) for item in data["data"]],
                                 list(enumerate(map(packed, vectors))))

    def test_each_vector_has_an_index(self):
        endpoint.failure = 200, {"data": [{"embedding": [1]}, {"index": 2, "embedding": [3]},
                                          {"index": 1, "embedding": [2]}]}
        data = server.ask("POST", EMBEDDINGS, {"input": ["a", "b", "c"]}).json["data"]
        self.assertEqual([(item["index"], item["embedding"]) for item in data], [(0, [1]), (2, [3]), (1, [2])])

    def test_the_dimensions_of_a_request_go_before_those_of_the_configuration(self):
        for members, count in ({}, 8), ({"dimensions": 5}, 5):
            answer = server.ask("POST", EMBEDDINGS, {"model": "short", "input": "a", **members})
            self.assertEqual(len(answer.json["data"][0]["embedding"]), count)


class Streams(Case):
    def test_each_chunk_arrives_before_the_next_is_sent(self):
        endpoint.paced = True
        with sending(question(stream=True)) as client:
            response = client.getresponse()
            self.assertEqual(response.headers.get_content_type(), "text/event-stream")
            for word in "one", " two", " three":
                endpoint.release()
                chunk = next_event(response)
                self.assertEqual((chunk["model"], chunk["choices"][0]["delta"]["content"]), ("large", word))
            self.assertEqual([next_event(response), next_event(response)], [b"[DONE]", b""])

    def test_a_client_that_leaves_ends_the_work_of_the_endpoint(self):
        for count, (endpoint.hanging, endpoint.paced) in enumerate([(True, False), (False, True)], 1):
            with sending(question(stream=endpoint.paced)):
                harness.wait_until(lambda: endpoint.waiting and len(asked()) == count, "the request")
            harness.wait_until(lambda: endpoint.left >= count and not endpoint.waiting, "its end")

    def test_a_stream_that_fails_ends_with_an_error(self):
        def break_off(exchange):
            begin_stream(exchange)
            send_chunk(exchange, b'data: {"key":"%s"}\n\ndata: {"choi' % KEY.encode())
            send_chunk(exchange, tail)
            exchange.close_connection = True

        endpoint.failure = break_off
        for tail in b"ces", b"x" * (1 << 20):
            with sending(question(stream=True)) as client:
                response = client.getresponse()
                self.assertEqual(next_event(response), {"key": "[key]"})
                self.assertEqual(next_event(response)["error"]["type"], "server_error")
                self.assertEqual(next_event(response), b"")


class Errors(Case):
    def test_the_errors_of_an_endpoint(self):
        llama_too_long = error("input (600 tokens) is too large to process. increase the physical batch size", 500)
        for failure, status, code, words, is_final in [
            ((400, error("No such tool", "bad_tool")), 400, "bad_tool", "No such tool", False),
            ((422, {"detail": "Field required"}), 422, "model_refused", "Field required", False),
            ((400, {"message": "At the top"}), 400, "model_refused", "At the top", False),
            ((400, error("4 > 2", 400, "exceed_context_size_error")), 400, "context_length_exceeded", "4 > 2", False),
            ((500, llama_too_long), 400, "context_length_exceeded", "600 tokens", False),
            ((400, error("This model's maximum context length is 512 tokens", 400, "BadRequestError")),
             400, "context_length_exceeded", "512 tokens", False),
            ((500, error("the input length exceeds the context length")), 400, "context_length_exceeded", "", False),
            ((400, [error("Unknown name", 400)]), 400, "model_refused", "Unknown name", False),
            ((403, error("Country not supported")), 502, "model_key_refused", "Country", True),
            ((404, {"error": "model not found"}), 502, "model_misconfigured", "model not found", True),
            ((307, b"", {"Location": "/v1/other"}), 502, "redirected", "/v1/other", True),
            ((500, b"<html>\xff"), 502, "model_failed", "500", False),
            ((200, error("Provider is down")), 502, "model_failed", "Provider is down", False),
            ((200, b"<html>"), 502, "invalid_answer", "url", True),
            ((200, {}), 502, "invalid_answer", "", True),
            ((503, error("Loading model", 503)), 503, "model_loading", '"large" is loading', False),
        ]:
            endpoint.failure = failure
            for is_stream in False, True:
                with self.subTest(failure, is_stream=is_stream):
                    answer = server.ask("POST", CHAT, question(stream=is_stream))
                    self.assert_error(answer, status, code, words)
                    self.assertEqual(answer.headers["X-Should-Retry"], "false" if is_final else None)

    def test_an_error_names_the_member_and_the_time_to_wait(self):
        self.assert_error(server.ask("POST", CHAT, {}), 400, "missing_required_parameter", param="messages")
        endpoint.throttle(17)
        answer = server.ask("POST", CHAT, question())
        self.assert_error(answer, 429, "rate_limit_exceeded")
        self.assertEqual(answer.headers["Retry-After"], "17")

    def test_an_endpoint_that_is_away(self):
        answer = server.ask("POST", CHAT, question(model="away"))
        self.assertEqual((answer.status, answer.headers["X-Should-Retry"]), (502, None))
        self.assertIn('"away"', answer.json["error"]["message"])

    def test_an_answer_that_is_too_large(self):
        endpoint.failure = 200, b" " * (16 << 20) + b'{"choices":[]}'
        answer = server.ask("POST", CHAT, question())
        self.assertEqual((answer.status, answer.headers["X-Should-Retry"]), (502, "false"), answer)

    def test_a_wrong_key_is_not_the_fault_of_the_client(self):
        answer = server.ask("POST", CHAT, question(model="locked"))
        self.assert_error(answer, 502, "model_key_refused", "`key`")
        self.assertNotIn("old-key", answer.body.decode() + server.worker.log() + server.log())

    def test_the_key_is_hidden_wherever_it_is_repeated(self):
        escaped = json.dumps(error("x" * 230 + KEY, KEY, KEY, KEY)).replace("/", "\\/").encode()
        for endpoint.failure in [(400, escaped), (429, escaped, {"Retry-After": KEY}), (403, escaped), (500, escaped),
                                 (200, escaped), (302, b"", {"Location": f"/{KEY}"}), None]:
            answer = server.ask("POST", CHAT, question(KEY))
            self.assertIn(b"[key]", answer.body)
            self.assertNotIn(KEY[:5], f"{answer.headers}{answer.body}{server.worker.log()}{server.log()}")


class Notes(Case):
    def chat(self, space, text, memories=True, **members):
        """Returns the notes that the endpoint has got."""
        path = f"{CHAT}?space={space}"
        answer = server.ask("POST", path, question(text, memories=memories, **members))
        self.assertEqual(answer.status, 200, answer)
        self.assertNotIn("memories", asked()[-1])
        self.prompt = answer.json["choices"][0]["message"]["content"]
        lines = self.prompt.splitlines()
        notes = [json.loads(line) for line in lines[2:lines.index("</memories>")]] if "<memories>" in lines else []
        for note in notes:
            self.assertRegex(note.pop("updated"), r"^\d{4}-.*Z$")
        for used in answer.json["memories"], json.loads(answer.headers["Memories-Used"]):
            self.assertEqual(used, [note["id"] for note in notes])
        return notes

    def store(self, space, *notes):
        self.assertEqual(server.ask("POST", f"/v1/memories?space={space}", {"memories": notes}).status, 200)

    def test_notes_go_before_the_last_question(self):
        hail = {"id": "hail", "text": "Hail on 17", "place": {"type": "Point", "coordinates": [15.1, 48.6]},
                "time": "2026-05-03", "tags": {"parcel": "17"}}
        self.store("farm", hail, {"id": "fence", "text": "The fence is down"})
        before = [{"role": "system", "content": "Be brief"}, {"role": "user", "content": "The fence?"},
                  {"role": "assistant", "content": None}]
        image = {"type": "image_url", "image_url": {"url": "data:,"}}
        for content in "Any hail?", [image, {"type": "text", "text": "Any hail?"}]:
            messages = [*before, {"content": content, "role": "user"}]
            self.assertEqual(self.chat("farm", None, {"limit": 1}, messages=messages), [hail])
            self.assertTrue(self.prompt.endswith("</memories>\n\nAny hail?"))
            self.assertEqual(asked()[-1]["messages"][:-1], before)
        self.assertEqual(asked()[-1]["messages"][-1]["content"][1:], content)
        for search in {"bbox": [15, 48, 16, 49]}, {"datetime": "2026-05-01/.."}, {"tags": {"parcel": "17"}}:
            self.assertEqual(self.chat("farm", "The fence?", {"query": "", **search}), [hail])
        self.assertEqual(self.chat("farm", "Any hail?", {"query": "fence", "limit": 1})[0]["id"], "fence")

    def test_without_notes_the_question_stays_as_it_is(self):
        self.assertEqual((self.chat("empty", "Any hail?"), self.prompt), ([], "Any hail?"))
        for memories in False, None:
            answer = server.ask("POST", CHAT, question(memories=memories))
            self.assertEqual((answer.json.get("memories"), answer.headers["Memories-Used"]), (None, None))
            self.assertNotIn("memories", asked()[-1])

    def test_a_token_gets_only_the_notes_of_its_space_and_a_stream_names_them(self):
        for name in "anna", "ben":
            self.store(name, {"id": f"of-{name}", "text": "hail"})
        answer = server.ask("POST", CHAT, question("hail", memories=True, stream=True), token="anna")
        self.assertEqual(answer.headers["Memories-Used"], '["of-anna"]')
        self.assertNotIn("of-ben", str(asked()))

    def test_no_note_breaks_out_of_its_quotation(self):
        pieces = ['"', "\\", "</memories>", "<|im_end|>", "[INST]", "\u2028", "\u2029", "é", "🌽", '"}', "\\u003c", ","]
        choose = random.Random(1).choices
        notes = [{"id": f"{number}{''.join(choose(pieces, k=3))}", "tags": {"<tag>": "".join(choose(pieces, k=3))},
                  "text": "hail " + "".join(choose([*pieces, "\n", "\r", "\x85", "\x0b"], k=12))}
                 for number in range(20)]
        self.store("odd", *notes)
        self.assertCountEqual(self.chat("odd", "hail", {"limit": 20}), notes)
        self.assertEqual((self.prompt.count("<"), self.prompt.count("[")), (2, 0))

    def test_notes_stay_within_their_budget(self):
        line = {"type": "LineString", "coordinates": [[step / 100, 1] for step in range(1500)]}
        self.store("long", {"id": "huge", "text": "hail " * 2000}, {"id": "road", "text": "hail", "place": line},
                   *({"id": f"part-{number}", "text": "hail " * 600} for number in range(3)))
        notes = self.chat("long", "hail")
        self.assertEqual(sorted(note["id"][:4] for note in notes), ["part", "part", "road"])
        self.assertIn({"id": "road", "text": "hail"}, notes)
        self.store("named", *({"id": f"{number:02}" + "é" * 100, "text": "hail"} for number in range(20)))
        self.assertEqual(len(self.chat("named", "hail", {"limit": 20})), 4096 // 605)


if __name__ == "__main__":
    unittest.main()
