"""/openapi.json is valid, and the server answers each of its examples as it says.

Examples of one name in an operation's parameters, body and responses are one exchange. Each begins with a space that
has only the note of the example "created".
"""
import collections
import http.client
import json
import ssl
import unittest
import urllib.parse

import harness
from client_tools import Gateway, mismatches

METHODS = ("get", "put", "patch", "post", "delete")
EXAMPLE_URL = "https://memories.example:8000"
# Members whose values depend on the server's past, or are for people.
VARYING = {"revision", "latest", "history", "score", "message", "uptime_s", "version", "created", "updated"}
REPLICA_TOKEN = "replica"

Node = collections.namedtuple("Node", "pointer value")


def is_json(media_type):
    return media_type.endswith(("/json", "+json"))


def shape(value):
    """The value without what differs from run to run."""
    if isinstance(value, str) and value.startswith("{"):  # as in the text of a tool's result
        return shape(json.loads(value))
    if isinstance(value, dict):
        return {name: "varying" if name in VARYING else shape(member) for name, member in value.items()}
    return [shape(item) for item in value] if isinstance(value, list) else value


class Description:
    def __init__(self, document):
        self.document = document
        self.used = set()

    def at(self, node, *keys):
        """Goes down by these keys, and follows references. What is not there is empty."""
        pointer, value = node
        for key in keys:
            pointer += "/" + urllib.parse.quote(str(key).replace("/", "~1"))
            value = value[key] if isinstance(value, list) else value.get(key, {})
            if isinstance(value, dict) and "$ref" in value:
                pointer, value = self.at(Node("", self.document), *value["$ref"].split("/")[1:])
        return Node(pointer, value)

    def each(self, node, key):
        parent = self.at(node, key)
        keys = range(len(parent.value)) if isinstance(parent.value, list) else parent.value
        return [(key, self.at(parent, key)) for key in keys]

    def operations(self):
        for path, item in self.each(Node("", self.document), "paths"):
            for method in set(METHODS) & set(item.value):
                operation = self.at(item, method)
                parameters = [node for _, node in self.each(item, "parameters") + self.each(operation, "parameters")]
                yield method.upper(), path, operation, parameters

    def responses(self, operation):
        """Those that have examples: (the example's name, status, media type, its node)."""
        return [(name, int(status), media_type, media) for status, response in self.each(operation, "responses")
                for media_type, media in self.each(response, "content") for name, _ in self.each(media, "examples")]

    def example(self, node, name):
        example = self.at(node, "examples", name).value
        if example:
            self.used.add((node.pointer, name))
        return example.get("value")

    def holders(self):
        """All that may have examples."""
        for _, _, operation, parameters in self.operations():
            yield from parameters
            for part in self.at(operation, "requestBody"), *(node for _, node in self.each(operation, "responses")):
                yield from (media for _, media in self.each(part, "content"))

    def request(self, path, operation, parameters, name):
        """The target, the headers and the body of this example."""
        query, headers, body = {}, {}, None
        for parameter in parameters:
            value, key, place = self.example(parameter, name), parameter.value["name"], parameter.value["in"]
            if value is None:
                continue
            if place == "path":
                path = path.replace("{%s}" % key, urllib.parse.quote(value))
            elif isinstance(value, dict):
                query.update(value)
            else:
                text = ",".join(map(str, value)) if isinstance(value, list) else str(value)
                (headers if place == "header" else query)[key] = text
        for media_type, media in self.each(self.at(operation, "requestBody"), "content"):
            if (value := self.example(media, name)) is not None:
                body, headers["Content-Type"] = json.dumps(value) if is_json(media_type) else value, media_type
        return path + ("?" + urllib.parse.urlencode(query) if query else ""), headers, body


class Examples(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.server = self.enterContext(Gateway(tokens={REPLICA_TOKEN: ("replicate", "*")}))
        self.tls = ssl.create_default_context(cafile=self.server.certificate)
        self.description = Description(self.send("GET", "/openapi.json", {}, None).json)

    def send(self, method, target, headers, body):
        connection = http.client.HTTPSConnection("127.0.0.1", self.server.port, timeout=harness.PATIENCE_S,
                                                 context=self.tls)
        try:
            connection.request(method, target, body and body.encode(), headers)
            return harness.Answer(connection.getresponse())
        finally:
            connection.close()

    def begin_again(self):
        for note in self.server.ask("GET", "/v1/memories").json["memories"]:
            self.server.ask("DELETE", "/v1/memories/" + note["id"])
        put = self.description.document["paths"]["/v1/memories/{id}"]["put"]
        note = put["requestBody"]["content"]["application/json"]["examples"]["created"]["value"]
        self.assertEqual(self.server.ask("PUT", "/v1/memories/hail-17", note).status, 201)

    def exchange(self, method, path, operation, parameters, name):
        target, headers, body = self.description.request(path, operation, parameters, name)
        if operation.value.get("security") != []:
            token = REPLICA_TOKEN if (method, path) == ("POST", "/v1/changes") else harness.TOKEN
            headers["Authorization"] = "Bearer " + token
        self.begin_again()
        if (method, name) == ("PUT", "created"):
            self.server.ask("DELETE", target)
        return self.send(method, target, headers, body)

    def check_answer(self, answer, status, media_type, expected):
        """Returns the answer's value. An example that is text shows its beginning."""
        self.assertEqual((answer.status, answer.headers.get_content_type()), (status, media_type), answer)
        text = answer.body.decode().replace(self.server.url, EXAMPLE_URL)
        if media_type == "application/x-ndjson":
            self.assertEqual(*([shape(json.loads(line)) for line in one.splitlines()] for one in (text, expected)))
        elif not is_json(media_type):
            self.assertEqual(text[:len(expected)], expected)
        elif "openapi" in expected:
            self.assertEqual(json.loads(text)["openapi"], expected["openapi"])
        else:
            self.assertEqual(shape(json.loads(text)), shape(expected))
        return json.loads(text) if is_json(media_type) else text

    def test_examples(self):
        description, cases = self.description, []
        # The changes show what the other examples have deleted, so they come first.
        for method, path, operation, parameters in sorted(description.operations(),
                                                          key=lambda found: found[:2] != ("GET", "/v1/changes")):
            self.assertTrue(description.responses(operation), f"{method} {path} has no example")
            for name, status, media_type, media in description.responses(operation):
                with self.subTest(f"{method} {path}: {name}"):
                    answer = self.exchange(method, path, operation, parameters, name)
                    value = self.check_answer(answer, status, media_type, description.example(media, name))
                    cases.append((media.pointer + "/schema", value))

        for holder in description.holders():
            for name, example in description.each(holder, "examples"):
                self.assertIn((holder.pointer, name), description.used, "no response has an example of this name")
                cases.append((holder.pointer + "/schema", example.value["value"]))
        wrong = ("/components/schemas/Note", {"text": 5})
        found = mismatches(description.document, [*cases, wrong])
        self.assertEqual([mismatch.get("value") for mismatch in found], [wrong[1]], json.dumps(found, indent=1))


if __name__ == "__main__":
    unittest.main()
