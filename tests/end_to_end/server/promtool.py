"""Prometheus's own checker accepts /metrics, of a server that has answered in several ways."""
import unittest

import harness
from client_tools import Gateway, run


class Metrics(unittest.TestCase):
    def test_promtool_finds_nothing(self):
        with Gateway() as server:
            statuses = [server.ask("PUT", "/v1/memories/hail", {"text": "Hail"}).status,
                        server.ask("POST", "/v1/search", {"query": "hail"}).status,
                        server.ask("GET", "/v1/memories/%22rain%5C").status, server.ask("GET", "/nothing").status]
            self.assertEqual(statuses, [201, 200, 404, 404])
            metrics = run("curl", "--fail", "--silent", "--cacert", server.certificate, "--header", "@-",
                          f"{server.url}/metrics", input=f"Authorization: Bearer {harness.TOKEN}").stdout
        self.assertIn("# TYPE memories_", metrics)
        result = run("promtool", "check", "metrics", input=metrics)
        self.assertEqual(result.stdout + result.stderr, "")


if __name__ == "__main__":
    unittest.main()
