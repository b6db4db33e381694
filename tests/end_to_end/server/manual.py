"""The examples of docs/server.md, in their order, print what stands below each; there, … stands for any text."""
import json
import os
import re
import string
import sys
import tempfile
import unittest
import urllib.parse

from client_tools import HERE, Gateway, run

with open(os.path.join(HERE, "../../../docs/server.md"), encoding="utf-8") as file:
    MANUAL = file.read()
EXAMPLES = re.findall(r"^```(sh|python)\n(.*?)^```\n```text\n(.*?)\n```$", MANUAL, re.M | re.S)


class Manual(unittest.TestCase):
    def setUp(self):
        self.server = self.enterContext(Gateway())

    def test_examples(self):
        self.assertEqual(len(EXAMPLES), len(re.findall(r"^```(sh|python)$", MANUAL, re.M)))
        self.assertEqual({language for language, _, _ in EXAMPLES}, {"sh", "python"})
        functions = "".join(re.findall(r"^\w+\(\) {.*}\n", MANUAL, re.M))
        directory = self.enterContext(tempfile.TemporaryDirectory())
        for language, code, output in EXAMPLES:
            command = ("sh", "-euc", functions + code) if language == "sh" else (sys.executable, "-c", code)
            result = run(*command, variables=self.server.variables(), cwd=directory)
            self.assertEqual(result.stderr, "", code)
            self.assertRegex(result.stdout, r"(?s)\A" + ".*".join(map(re.escape, output.split("…"))) + r"\n?\Z")

    def test_an_agents_settings_lead_to_the_tools_of_the_table(self):
        text = re.search(r"^```json\n(.*?)^```", MANUAL, re.M | re.S).group(1)
        settings = json.loads(string.Template(text).substitute(self.server.variables()))["mcpServers"]["memories"]
        answer = self.server.ask("POST", urllib.parse.urlsplit(settings["url"]).path,
                                 {"jsonrpc": "2.0", "id": 1, "method": "tools/list"}, None, settings["headers"])
        self.assertEqual([tool["name"] for tool in answer.json["result"]["tools"]],
                         re.findall(r"^\| `(\w+)` \|.*\| (?:read|write) \|$", MANUAL, re.M))


if __name__ == "__main__":
    unittest.main()
