"""The official SDKs use the tools through the gateway, in both revisions; the answers fit the protocol's schemas."""
import json
import os
import unittest

from client_tools import Gateway, mismatches, run_node

RESULTS = {"initialize": "InitializeResult", "server/discover": "DiscoverResult", "tools/list": "ListToolsResult",
           "tools/call": "CallToolResult"}


def cases_of(exchange):
    answer = exchange["answer"]
    yield "/$defs/JSONRPCResponse", answer
    if "result" in answer:
        yield "/$defs/" + RESULTS[exchange["request"]["method"]], answer["result"]


class SDKs(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        with Gateway(tokens={"reader": ("read", "default")}) as server:
            variables = {**server.variables(), "READER_TOKEN": "reader", "NODE_EXTRA_CA_CERTS": server.certificate}
            cls.exchanges = json.loads(run_node("mcp_sdk.mjs", variables))

    def of_revision(self, revision):
        return [exchange for exchange in self.exchanges if exchange["revision"] == revision]

    def test_each_revision_begins_in_its_own_way(self):
        for revision, beginning in ("2025-11-25", "initialize"), ("2026-07-28", "server/discover"):
            methods = {exchange["request"]["method"] for exchange in self.of_revision(revision)}
            self.assertEqual(methods, {beginning, "tools/list", "tools/call"})

    @unittest.skipUnless("MCP_SCHEMAS_DIR" in os.environ, "the schemas are not here")
    def test_answers_fit_the_schemas(self):
        for revision in "2025-11-25", "2026-07-28":
            with open(f"{os.environ['MCP_SCHEMAS_DIR']}/schema-{revision}.json") as file:
                schema = json.load(file)
            cases = [case for exchange in self.of_revision(revision) for case in cases_of(exchange)]
            wrong = ("/$defs/CallToolResult", {"content": "text"})
            self.assertEqual([found["value"] for found in mismatches(schema, [*cases, wrong])], [wrong[1]])


class Stdio(unittest.TestCase):
    def test_the_sdks_start_the_bridge(self):
        with Gateway() as server:
            run_node("mcp_stdio.mjs", server.variables())


if __name__ == "__main__":
    unittest.main(verbosity=2)
