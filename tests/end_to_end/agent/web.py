"""What the agent serves with --listen, and to whom."""
import contextlib
import os
import re
import shutil
import socket
import subprocess
import unittest

from harness import wait_until
from served import DIRECTORY, Agent, Speaker, await_line, memories, read_token

PARTS = ["deployments", "events", "releases", "services", "metrics", "logs"]
SECRET = "nobody-may-see-this"
FOLLOWERS_MAX = 6


def setUpModule():
    global speaker
    speaker = unittest.enterModuleContext(Speaker("speaker", healing=False))


class Served(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.agent = cls.enterClassContext(Agent())
        cls.agent.await_entry(speaker.id, lambda entry: "seen" in entry)
        cls.paths = ["/page/deployments", *(f"/page/{part}/{speaker.id}" for part in PARTS)]

    def value(self, part, query=""):
        return self.agent.get(f"/page/{part}/{speaker.id}{query}").json["value"]

    def test_data_need_the_token_of_the_page(self):
        for path in self.paths:
            statuses = [self.agent.get(path, token=token).status for token in (None, "wrong", read_token("metrics"))]
            self.assertEqual(statuses, [401, 401, 403], path)
        self.assertEqual([self.agent.get("/metrics", token=token).status
                          for token in (None, read_token("metrics"), read_token("page"))], [401, 200, 200])

    def test_tokens_are_only_in_their_files(self):
        for name in "page", "metrics":
            self.assertEqual(os.stat(f"{DIRECTORY}/{name}.token").st_mode & 0o777, 0o600)
            self.assertNotIn(read_token(name), self.agent.log())
        self.assertIn(f"the status page is at {self.agent.url}/;", self.agent.log())

    def test_other_sites_are_refused_even_with_the_token(self):
        for headers in ({"Host": "rebound.example"}, {"Host": "localhost.example:80"}, {"Origin": "null"},
                        {"Origin": "http://127.0.0.1:1"}, {"Sec-Fetch-Site": "cross-site"},
                        {"Sec-Fetch-Site": "same-site"}):
            for path in "/metrics", *self.paths:
                self.assertEqual(self.agent.get(path, headers).status, 403, (headers, path))
        self.assertEqual(self.agent.get("/", {"Host": "rebound.example"}).status, 403)
        self.assertEqual(self.agent.get("/", {"Sec-Fetch-Site": "cross-site"}).status, 200)  # a link to it
        self.assertEqual(self.agent.get("/metrics", {"Host": "localhost:8080"}).status, 200)  # a tunnel

    def test_nothing_can_be_changed(self):
        for method in "POST", "PUT", "DELETE", "OPTIONS":
            answer = self.agent.get(self.paths[1], method=method)
            self.assertEqual((answer.status, answer.headers["Access-Control-Allow-Origin"]), (405, None))

    def test_all_that_the_page_names_is_there_without_a_token(self):
        found, paths = set(), {"/"}
        while paths:
            found.add(path := paths.pop())
            answer = self.agent.get(path, token=None)
            self.assertEqual(answer.status, 200, path)
            self.assertIn("default-src 'none'", answer.headers["Content-Security-Policy"])
            paths |= {"/ui/" + name for name in re.findall(r'"(?:/ui|\.)/([\w.-]+)"', answer.body.decode())} - found
        self.assertLessEqual({"/ui/theme.css", "/ui/scale.js"}, found)

    def test_wrong_requests_are_told_so(self):
        for part in PARTS:
            self.assertEqual(self.agent.get(f"/page/{part}/..%2F%22").status, 404, part)
        self.assertIn("the time range", self.agent.get(f"/page/metrics/{speaker.id}?span=1y").json["error"]["message"])
        self.assertIn(b"has no node nobody", self.agent.get(f"/page/logs/{speaker.id}?node=nobody").body)

    def test_the_list_and_the_details(self):
        entry, = self.agent.get("/page/deployments").json["deployments"]
        self.assertEqual([entry[key] for key in ("name", "status", "healthy_count", "member_count", "is_cheap")],
                         ["speaker", "running", 1, 1, True])
        self.assertEqual(self.value("events")[0]["event"], "deploy")
        self.assertEqual(self.value("releases")["releases"][0]["number"], 1)
        self.assertEqual([(one["name"], one["running"]) for one in self.value("services")], [("workload", 1)])
        metrics = wait_until(lambda: (got := self.value("metrics", "?span=10m"))["points"]["memory_usage"] and got,
                             "a sample")
        self.assertEqual((len(metrics["points"]), metrics["start_ms"] % metrics["period_ms"]), (4, 0))

    def test_no_answer_has_a_secret(self):
        memories("update", speaker.id, "--set", f"workload.environment.PASSWORD={SECRET}")
        self.agent.await_entry(speaker.id, lambda entry: "holder" not in entry and entry["status"] == "running")
        answers = b"".join(self.agent.get(f"{path}?span=1h").body for path in ["/metrics", *self.paths[:-1]]).decode()
        self.assertIn("PASSWORD", answers)
        self.assertNotIn(SECRET, answers)

    def test_logs_come_as_they_are_written(self):
        speaker.say(b"before\n")
        with self.agent.open(f"/page/logs/{speaker.id}") as response:
            await_line(response, "before")
            speaker.say(b"<b>after\xff\n")
            line = await_line(response, "after")
        self.assertEqual([line["node"], line["log"], line["text"]], ["node1", "workload", "<b>after\ufffd"])

    def test_followers_are_bounded_and_end_with_their_clients(self):
        def follow(stack):
            return stack.enter_context(self.agent.open(f"/page/logs/{speaker.id}")).status

        with contextlib.ExitStack() as stack:
            for _ in range(FOLLOWERS_MAX):
                wait_until(lambda: follow(stack) == 200, "a place")
            self.assertEqual(follow(stack), 503)
            self.assertTrue(self.value("events"))
        wait_until(lambda: not self.agent.follows_logs(), "the end of the followers")
        with contextlib.ExitStack() as stack:
            wait_until(lambda: follow(stack) == 200, "a place")

    def test_promtool_finds_nothing(self):
        metrics = self.agent.get("/metrics").body.decode()
        self.assertIn(f'memories_node_healthy{{deployment="{speaker.id}",name="speaker",node="node1"}} ', metrics)
        with open(os.path.join(os.environ["srcdir"], "docs/operating/agent-page.md")) as file:
            manual = file.read()
        self.assertEqual(set(re.findall(r"# TYPE (\w+)", metrics)), set(re.findall(r"`(memories_\w+)", manual)))
        if not shutil.which("promtool"):
            self.skipTest("promtool is not installed: run scripts/install-clients.sh")
        rules = "".join(line[4:] + "\n" for line in re.search(r"    groups:\n(    .*\n)+", manual)[0].splitlines())
        for kind, text in (["metrics"], metrics), (["rules", "/dev/stdin"], rules):
            result = subprocess.run(["promtool", "check", *kind], input=text, capture_output=True, text=True)
            self.assertEqual((result.returncode, result.stderr), (0, ""), result)


class Starts(unittest.TestCase):
    def test_the_link_outlasts_a_kill_but_is_told_only_while_it_is_served(self):
        with Agent() as agent:
            link = agent.link
            agent.kill()
            self.assertIn("no agent serves a status page", memories("agent", "--link", status=1))
            self.assertEqual(agent.start().link, link)
            agent.stop()
            os.remove(f"{DIRECTORY}/page.token")
            self.assertEqual(agent.start().get("/metrics", token=link.partition("=")[2]).status, 401)

    def test_it_ends_while_a_client_reads_nothing(self):
        with contextlib.ExitStack() as stack, Agent() as agent:
            agent.await_entry(speaker.id, bool)
            await_line(stack.enter_context(agent.open(f"/page/logs/{speaker.id}")), "")
            speaker.say((b"x" * 3000 + b"\n") * 1500 + b"\n" * 200 + b"the end\n")
            with agent.open(f"/page/logs/{speaker.id}") as response:
                await_line(response, "the end")

    def test_what_keeps_it_from_serving_is_told(self):
        self.assertIn("on loopback only", memories("agent", "--listen", "0.0.0.0:0", status=2))
        with socket.create_server(("127.0.0.1", 0)) as taken:
            self.assertIn("another port", memories("agent", "--listen", str(taken.getsockname()[1]), status=1))
        self.addCleanup(os.remove, f"{DIRECTORY}/metrics.token")
        for token, complaint in (("", "single word"), ("short", "at least 20"),
                                 (read_token("page"), "same as the status page's token")):
            with open(f"{DIRECTORY}/metrics.token", "w") as file:
                file.write(token)
            self.assertIn(complaint, memories("agent", "--listen", "0", status=1))


if __name__ == "__main__":
    unittest.main(verbosity=2)
