"""OpenAI's own client uses the models through the gateway, with TLS."""
import json
import socket
import ssl
import tempfile
import unittest

from endpoint import Endpoint, embedding
from stage import Worker

import harness  # stage.py has put these on the path
from client_tools import Gateway, run_node


class Client(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.endpoint, cls.locked = cls.enterClassContext(Endpoint()), cls.enterClassContext(Endpoint())
        keys = cls.enterClassContext(tempfile.TemporaryDirectory())
        worker = cls.enterClassContext(Worker({"models": [
            cls.endpoint.model("large", keys, model="their-large"), cls.locked.model("locked", keys),
            cls.endpoint.model("small", keys, model="their-small", use="embeddings")]}))
        cls.server = cls.enterClassContext(Gateway(*worker.server_options))
        cls.server.ask("PUT", "/v1/memories/hail-17", {"text": "Hail; a third of the maize is down"})
        cls.locked.key, cls.endpoint.encoding = "another", "float"
        variables = {**cls.server.variables(), "NODE_EXTRA_CA_CERTS": cls.server.certificate}
        cls.results = json.loads(run_node("openai.mjs", variables))

    def test_models(self):
        self.assertEqual(self.results["models"], ["large", "locked", "small"])
        self.assertEqual(self.results["model"]["vectors"], "their-small")

    def test_a_chat_whole_and_as_a_stream(self):
        self.assertEqual(self.results["chat"]["choices"][0]["message"]["content"], "Any hail today?")
        self.assertEqual(self.results["stream"], ["Any", " hail", " today?"])

    def test_a_chat_with_notes(self):
        self.assertEqual(self.results["chatWithNotes"]["memories"], ["hail-17"])
        self.assertEqual(self.results["streamWithNotes"]["used"], ["hail-17"])
        self.assertIn("a third of the maize", self.results["streamWithNotes"]["text"])

    def test_embeddings_of_an_endpoint_that_knows_no_base64(self):
        self.assertEqual(self.results["embeddings"], [embedding(text, "their-small") for text in ("hail", "a well")])

    def test_errors_are_of_the_right_class_and_are_not_repeated_in_vain(self):
        self.assertEqual(self.results["errors"], {
            "token": ["AuthenticationError", 401], "model": ["NotFoundError", 404], "input": ["BadRequestError", 400],
            "key": ["InternalServerError", 502]})
        self.assertEqual(len(self.locked.seen), 1)

    def test_the_gateway_passes_on_each_chunk_and_that_a_client_has_left(self):
        tls, endpoint = ssl.create_default_context(cafile=self.server.certificate), self.locked
        self.addCleanup(setattr, endpoint, "seen", endpoint.seen)
        endpoint.key, endpoint.seen = self.endpoint.key, []
        for count, (endpoint.hanging, endpoint.paced) in enumerate([(True, False), (False, True)], 1):
            body = json.dumps({"model": "locked", "messages": [{"content": "first second"}], "stream": endpoint.paced})
            with tls.wrap_socket(socket.create_connection(("127.0.0.1", self.server.port), harness.PATIENCE_S),
                                 server_hostname="127.0.0.1") as client, client.makefile("rb") as lines:
                client.sendall(f"POST /v1/chat/completions HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: {len(body)}"
                               f"\r\nAuthorization: Bearer {harness.TOKEN}\r\n\r\n{body}".encode())
                harness.wait_until(lambda: endpoint.waiting, "the request")
                if endpoint.paced:
                    endpoint.release()
                    self.assertTrue(any(b"first" in line for line in lines))
            harness.wait_until(lambda: endpoint.left == count and not endpoint.waiting, "its end")


if __name__ == "__main__":
    unittest.main()
