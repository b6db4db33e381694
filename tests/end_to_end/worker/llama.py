"""A real llama-server answers through the server, when it is started as docs/server/models.md says."""
import base64
import contextlib
import json
import os
import re
import shlex
import socket
import struct
import subprocess
import tempfile
import unittest

from stage import server_with, shared

import harness  # stage.py has put it on the path

MANUAL = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../docs/server/models.md")


@contextlib.contextmanager
def llama_server(use, *more):
    """Gives its entry of the worker's `models`. It may still be loading."""
    with open(MANUAL) as file:
        manual = file.read()
    options = re.search(r'^common="(.*)"', manual, re.M)[1] + re.search(rf"\$common(.*)# use: {use}", manual)[1]
    with tempfile.NamedTemporaryFile("w") as key, socket.socket() as reserved:
        print("key-of-llama-server", file=key, flush=True)
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind(("127.0.0.1", 0))
        values = {"FILE": shared("model", "static-64.gguf"), "KEY": key.name, "PORT": str(reserved.getsockname()[1])}
        command = [os.environ["MEMORIES_LLAMA_SERVER"], *(values.get(word, word) for word in shlex.split(options)),
                   "--threads", "1", "--log-verbosity", "1", *more]
        with subprocess.Popen(command) as process:
            try:
                yield {"name": use, "use": use, "url": f"http://127.0.0.1:{values['PORT']}/v1", "key_file": key.name,
                       "digest": "64" * 32}
            finally:
                process.kill()


class Llama(unittest.TestCase):
    QUESTION = {"messages": [{"role": "user", "content": "Any hail?"}], "max_tokens": 3, "temperature": 0}

    @classmethod
    def setUpClass(cls):
        models = [cls.enterClassContext(llama_server("chat")),
                  cls.enterClassContext(llama_server("embeddings", "--pooling", "mean"))]
        cls.server = cls.enterClassContext(server_with({"models": models}))
        harness.wait_until(lambda: cls.chat().status == cls.embed("a").status == 200, "the models to load")

    @classmethod
    def chat(cls, **members):
        return cls.server.ask("POST", "/v1/chat/completions", {**cls.QUESTION, **members})

    @classmethod
    def embed(cls, texts, **members):
        return cls.server.ask("POST", "/v1/embeddings", {"input": texts, **members})

    def test_embeddings_carry_meaning_in_both_formats(self):
        texts = ["rain and storm", "wet weather", "a piano concert"]
        data = self.embed(texts, encoding_format="base64").json["data"]
        rain, wet, piano = (struct.unpack("<64f", base64.b64decode(item["embedding"])) for item in data)
        self.assertGreater(*(sum(a * b for a, b in zip(rain, other)) for other in (wet, piano)))
        for number, expected in zip(self.embed(texts).json["data"][0]["embedding"], rain, strict=True):
            self.assertAlmostEqual(number, expected, 5)

    def test_a_stream_has_the_text_of_the_whole_answer(self):
        *events, last = (line.removeprefix(b"data: ") for line in self.chat(stream=True).body.split(b"\n") if line)
        chunks = [json.loads(event) for event in events]
        self.assertEqual((last, {chunk["model"] for chunk in chunks}), (b"[DONE]", {"chat"}))
        self.assertEqual("".join(chunk["choices"][0]["delta"].get("content") or "" for chunk in chunks),
                         self.chat().json["choices"][0]["message"]["content"])

    def test_notes_reach_the_model(self):
        self.server.ask("PUT", "/v1/memories/hail-17", {"text": "Hail; a third of the maize is down"})
        plain, informed = self.chat().json, self.chat(memories=True).json
        self.assertEqual(informed["memories"], ["hail-17"])
        self.assertGreater(informed["usage"]["prompt_tokens"], plain["usage"]["prompt_tokens"])

    def test_long_texts_of_one_request_do_not_compete_for_the_context(self):
        self.assertEqual(self.embed([f"{number} " + "a " * 1100 for number in range(8)]).status, 200)

    def test_a_text_that_is_too_long_is_the_error_of_the_client(self):
        self.assertEqual(self.embed("a " * 600).status, 200)
        for answer in self.embed("a " * 3000), self.chat(messages=[{"role": "user", "content": "a " * 9000}]):
            self.assertEqual((answer.status, answer.json["error"]["code"]), (400, "context_length_exceeded"))


if __name__ == "__main__":
    unittest.main()
