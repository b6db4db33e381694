"""The examples of docs/server/README.md, in their order, print what stands below each."""
import json
import re
import string
import tempfile
import unittest
import urllib.parse

from client_tools import Gateway, check_examples, read_document

MANUAL = read_document("server/README.md")


class Manual(unittest.TestCase):
    def setUp(self):
        self.server = self.enterContext(Gateway())

    def test_examples(self):
        check_examples(self, MANUAL, self.enterContext(tempfile.TemporaryDirectory()), self.server.variables())

    def test_an_agents_settings_lead_to_the_tools_of_the_table(self):
        text = re.search(r"^```json\n(.*?)^```", MANUAL, re.M | re.S).group(1)
        settings = json.loads(string.Template(text).substitute(self.server.variables()))["mcpServers"]["memories"]
        answer = self.server.ask("POST", urllib.parse.urlsplit(settings["url"]).path,
                                 {"jsonrpc": "2.0", "id": 1, "method": "tools/list"}, None, settings["headers"])
        self.assertEqual([tool["name"] for tool in answer.json["result"]["tools"]],
                         re.findall(r"^\| \[`(\w+)`\S+ \|.*\| (?:read|write) \|$", MANUAL, re.M))


if __name__ == "__main__":
    unittest.main()
