"""OpenAI's own client uses the models through the gateway, with TLS."""
import json
import tempfile
import unittest

from endpoint import Endpoint, embedding
from stage import Worker

from client_tools import Gateway, run_node  # stage.py has put it on the path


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


if __name__ == "__main__":
    unittest.main()
