"""memories-mcp before a real gateway, and before a server that does not answer."""
import contextlib
import json
import os
import socket
import subprocess
import unittest
from typing import Any

from client_tools import Gateway, run
from harness import PATIENCE_S, TOKEN, Server


def request(id, method="ping", **params):
    return {"jsonrpc": "2.0", "id": id, "method": method, "params": params}


def call(id, tool, **arguments):
    return request(id, "tools/call", name=tool, arguments=arguments)


class Bridge(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        stack = contextlib.ExitStack()
        cls.addClassCleanup(stack.close)
        cls.server = stack.enter_context(Gateway())

    def talk(self, *messages, options=(), **variables):
        lines = "\r\n".join(each if isinstance(each, str) else json.dumps(each) for each in messages)
        result = run("memories-mcp", *options, input=lines, variables={**self.server.variables(), **variables})
        return [json.loads(line) for line in result.stdout.splitlines()]

    def test_each_request_gets_one_line(self):
        answers = self.talk(request(0, "initialize", protocolVersion="2025-06-18"), "",
                            {"jsonrpc": "2.0", "method": "notifications/initialized"}, request(1, "tools/list"),
                            *(call(id, "remember", text=f"ä\n{id}") for id in range(2, 30)), options=("--space", "a@b"))
        self.assertEqual(sorted(answer["id"] for answer in answers if "result" in answer), list(range(30)))
        self.assertEqual(len(answers), 30)
        self.assertEqual({note["text"] for note in self.server.ask("GET", "/v1/memories?space=a@b").json["memories"]},
                         {f"ä\n{id}" for id in range(2, 30)})

    def test_it_goes_on_after_a_wrong_message(self):
        answers = self.talk("hello", '{"id": 1, ', call(2, "remember", text="." * (2 << 20)), request(3))
        self.assertEqual({answer.get("id"): "error" in answer for answer in answers},
                         {None: True, 1: True, 2: True, 3: False})

    def test_a_refusal_is_an_error_with_its_reason(self):
        [batch] = self.talk([request("a"), {"method": "x"}, request("b")], MEMORIES_SERVER_TOKEN="wrong")
        self.assertEqual([answer["id"] for answer in batch], ["a", "b"])
        self.assertIn("status 401", batch[0]["error"]["message"])
        for variables in ({"MEMORIES_CA_CERTIFICATE": ""},
                          {"MEMORIES_SERVER_URL": f"https://localhost:{self.server.port}"}):
            self.assertIn("certificate authority", self.talk(request(1), **variables)[0]["error"]["message"])

    def test_wrong_settings_end_it_at_once(self):
        for words, variables in (("--deployment", {"MEMORIES_SERVER_URL": ""}),
                                 ("https://", {"MEMORIES_SERVER_URL": "http://notes.invalid"}),
                                 ("line break", {"MEMORIES_SERVER_TOKEN": "a\nb"})):
            self.assertRaisesRegex(AssertionError, f"(?s)exited with 1.*{words}", self.talk, **variables)

    def test_a_cancellation_does_not_wait_for_the_answer(self):
        cancel = {"jsonrpc": "2.0", "method": "notifications/cancelled", "params": {"requestId": 1}}
        self.assertEqual([answer["id"] for answer in self.talk(request(1), cancel, request(2))], [2])

    def test_a_slow_request_holds_up_no_other_and_can_be_cancelled(self):
        cancel = {"jsonrpc": "2.0", "method": "notifications/cancelled", "params": {"requestId": 1}}
        with socket.create_server(("127.0.0.1", 0)) as listener:
            listener.settimeout(PATIENCE_S)
            variables = {**os.environ, "MEMORIES_SERVER_TOKEN": "any",
                         "MEMORIES_SERVER_URL": f"http://127.0.0.1:{listener.getsockname()[1]}"}
            with subprocess.Popen("memories-mcp", env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                  text=True) as bridge:
                print(json.dumps(request(1)), json.dumps(call(2, "forget")), sep="\n", file=bridge.stdin, flush=True)
                with listener.accept()[0]:
                    with listener.accept()[0] as second:
                        second.recv(4096)
                    answer = json.loads(bridge.stdout.readline())
                    self.assertEqual(bridge.communicate(json.dumps(cancel), PATIENCE_S)[0], "")
        self.assertEqual((answer["id"], bridge.returncode), (2, 0))
        self.assertIn("may already have changed", answer["result"]["content"][0]["text"])

    def test_it_stands_in_for_a_server_that_hangs(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as listener:
            [answer] = self.talk(request(0, "initialize", protocolVersion="2025-06-18"),
                                 MEMORIES_SERVER_URL=f"http://127.0.0.1:{listener.getsockname()[1]}")
        self.assertEqual(answer["result"]["protocolVersion"], "2025-06-18")

    def test_it_stands_in_while_the_server_is_off(self) -> None:
        def ask(message: Any) -> Any:
            assert bridge.stdout
            print(json.dumps(message) if message else "", file=bridge.stdin, flush=True)
            return json.loads(bridge.stdout.readline())

        server = self.enterContext(Server())
        server.stop()
        variables = {**os.environ, "MEMORIES_SERVER_TOKEN": TOKEN, "MEMORIES_SERVER_URL": server.url}
        bridge = self.enterContext(subprocess.Popen("memories-mcp", env=variables, stdin=subprocess.PIPE,
                                                    stdout=subprocess.PIPE, text=True))
        meta = {"io.modelcontextprotocol/protocolVersion": "2026-07-28",
                "io.modelcontextprotocol/clientCapabilities": {}}
        questions = [request(1, "tools/list"), request(2), request(3, "server/discover", _meta=meta),
                     request(4, "tools/list", _meta=meta)]
        agreed = ask(request(0, "initialize", protocolVersion="2025-06-18"))["result"]
        self.assertEqual(agreed["protocolVersion"], "2025-06-18")
        own = [{"ttlMs": 0, **ask(question)["result"]} for question in questions]
        for unknown in request(7, "resources/list"), request(8, _meta=meta):
            self.assertEqual(ask(unknown)["error"]["code"], -32601)
        for is_first in True, False:
            refusal = ask(call(5, "remember", text="Hail"))["result"]
            self.assertTrue(refusal["isError"])
            self.assertRegex(refusal["content"][0]["text"], "nothing has changed.*memories start")
            server.start(server.port)
            self.assertFalse(ask(call(6, "remember", text="Hail"))["result"]["isError"])
            if is_first:
                self.assertEqual(ask(None)["method"], "notifications/tools/list_changed")
            self.assertEqual([{**ask(question)["result"], "ttlMs": 0} for question in questions], own)
            server.stop()


if __name__ == "__main__":
    unittest.main()
