"""The agent's page, in Chromium."""
import http.server
import os
import shutil
import signal
import tempfile
import threading
import unittest

from browser import END, ENTER, HOME, LOOPBACK_NAME, Browser, wait_until
from page_case import HOSTILE, TELEPHONE, BrowserCase
from served import Agent, Speaker, await_line, deploy, memories, read_token

DESKTOP = (1280, 800)


class OtherSite(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.end_headers()
        self.wfile.write(b"<title>Other</title>")

    def log_message(self, *_):
        pass


class Page(BrowserCase):
    """Each test ends with a look at the console and at what the page has asked for."""

    @classmethod
    def setUpClass(cls):
        backups = cls.enterClassContext(tempfile.TemporaryDirectory())
        cls.speaker = cls.enterClassContext(Speaker("speaker", healing=False))
        cls.archive = deploy("archive", workload={"command": ["sleep", "infinity"]}, healing=False,
                             backup={"every": "30d", "to": backups, "prove_every": False})
        cls.agent = cls.enterClassContext(Agent(speed=10))
        cls.browser = cls.enterClassContext(Browser())
        cls.browser.devtools("Emulation.setTimezoneOverride", timezoneId="Europe/Vienna")

    def setUp(self):
        self.requests, self.expected_complaints = [], []
        self.browser.open(f"{self.agent.url}/ui/icon.svg")
        self.browser.value("sessionStorage.clear()")
        self.browser.emulate(*DESKTOP)
        self.browser.take_requests()
        self.browser.take_complaints()

    def tearDown(self):
        for complaint in self.browser.take_complaints():
            self.assertTrue(any(part in complaint for part in self.expected_complaints), complaint)
        for url in self.requested():
            self.assertTrue(url.startswith(f"{self.agent.url}/"), url)
            self.assertNotIn(self.agent.token, url)

    def visit(self, deployment=None):
        self.agent.await_entry(self.speaker.id, bool)
        self.browser.open(self.agent.link)
        self.expect_text("#deployments", "speaker")
        if deployment:
            self.browser.click(f"#deployments a[href='#/{deployment}']")
            self.expect_text("#events", "deploy")

    def lines(self):
        return self.browser.texts("#log > :not([hidden]) .text")

    def test_token_is_taken_from_the_link_and_kept_for_the_tab(self):
        self.visit(self.speaker.id)
        self.assertNotIn("token", self.browser.value("location.href"))
        self.browser.command("/refresh", {})
        self.expect_text("#deployment-title", "speaker")
        self.browser.click("#sign-out")
        self.expect_text("#sign-in", "Sign in")
        self.assertEqual(self.browser.value("[sessionStorage.length, localStorage.length, document.cookie]"),
                         [0, 0, ""])
        self.assertNotIn("speaker", self.browser.value("document.body.textContent"))

    def test_keyboard_alone_signs_in_and_reads_a_plot(self):
        self.expected_complaints = ["401", "403"]
        self.agent.await_entry(self.speaker.id, bool)
        self.browser.open(self.agent.url)
        for token, complaint in ("wrong", "not recognized"), (read_token("metrics"), "only valid for /metrics"):
            self.browser.wait_for("document.activeElement.id === 'token'")
            self.browser.press(token + ENTER)
            self.expect_text("#sign-in-error", complaint)
        self.browser.press(self.agent.token + ENTER)
        self.expect_text("#deployments", "speaker")
        self.tab_to("Filter")
        self.browser.press("spea")
        self.browser.wait_for("$$('#deployments a').length === 1")
        self.tab_to("speaker")
        before = self.browser.texts("#deployments time")
        wait_until(lambda: self.browser.texts("#deployments time") != before, "a new age")
        self.browser.press(ENTER)  # the link has kept the focus
        self.browser.wait_for("/MB|kB/.test($$('.chart .value')[1].textContent)")
        self.tab_to("Memory")
        self.browser.press(HOME)
        self.assertEqual(self.browser.value("[document.activeElement.ariaValueNow, $$('.chart .cursor').length]"),
                         ["1", 1])
        self.tab_to("Logs")

    def test_logs_stay_text_and_come_as_they_are_written(self):
        self.visit(self.speaker.id)
        self.speaker.say(f"{HOSTILE}\n\x1b[31mred\x1b[0m \x00\u202e\r\n".encode())
        self.expect_text("#log", "red")
        self.assertEqual(self.lines()[-2:], [HOSTILE, "red \u2400\ufffd"])
        self.assertEqual(self.browser.value("[$$('#log img, #log script'), document.title]"),
                         [[], "speaker: running · Memories agent"])

        self.speaker.say("".join(f"line {number}.\n" for number in range(3000)).encode())
        self.expect_text("#log > :last-child", "line 2999.")
        self.assertEqual(len(self.lines()), 1000)
        self.assertLess(self.browser.value("$('#log').scrollHeight - $('#log').scrollTop - $('#log').clientHeight"), 2)
        self.browser.click("#log-pause")
        self.speaker.say(b"held\n")
        before = self.browser.texts("#facts time")
        with self.agent.open(f"/page/logs/{self.speaker.id}") as response:
            await_line(response, "held")
        wait_until(lambda: self.browser.texts("#facts time") != before, "the rest of the page to go on")
        self.assertNotIn("held", self.lines())
        self.browser.click("#log-pause")
        self.expect_text("#log > :last-child", "held")

        self.browser.click("#log-filter")
        self.browser.press("LINE 2500")
        self.assertEqual(self.lines(), ["line 2500."])

    def test_life_of_a_deployment_is_followed(self):
        self.expected_complaints = ["404"]
        self.visit()
        with Speaker("passing", healing=False, isolation="process") as passing:
            self.browser.click(f"#deployments a[href='#/{passing.id}']")
            self.expect_text("#nodes", "node1")
            self.expect_text("#services", "workload")
            self.expect_text("#backup", "has made none")
            memories("update", passing.id, "--set", "workload.environment.MOOD=fine")
            self.expect_text("#releases li:first-child", "Release 2")
            self.expect_text("#events", "MOOD")
            memories("stop", passing.id)
            self.expect_text("#status", "stopped")
            self.expect_text("#nodes", "is to be stopped")
        self.expect_text("#status", "deleted")
        self.assertFalse(self.browser.is_shown("#panels"))

    def test_hidden_tab_follows_no_logs(self):
        def set_hidden(is_hidden):
            self.browser.value("""(Object.defineProperty(document, 'hidden', {
                value: arguments[0], configurable: true }), document.dispatchEvent(new Event('visibilitychange')))""",
                               is_hidden)

        self.visit(self.speaker.id)
        wait_until(self.agent.follows_logs, "the logs to be followed")
        set_hidden(True)
        wait_until(lambda: not self.agent.follows_logs(), "the end of that")
        self.speaker.say(b"meanwhile\n")
        set_hidden(False)
        self.expect_text("#log", "meanwhile")

    def test_page_goes_on_after_the_agent_was_killed(self):
        self.expected_complaints = ["net::ERR_", "503"]
        self.visit(self.speaker.id)
        self.agent.kill()
        self.expect_text("#offline", "does not answer")
        self.speaker.say(b"unwatched\n")
        self.agent.start()
        self.expect_text("#log", "unwatched")
        self.browser.wait_for("!$('#offline').textContent")
        self.assertEqual(self.lines().count("unwatched"), 1)

    def test_other_page_gets_nothing_even_with_the_token(self):
        site = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), OtherSite))
        threading.Thread(target=site.serve_forever).start()
        self.addCleanup(site.shutdown)
        self.browser.open(f"http://127.0.0.1:{site.server_port}/")
        self.assertEqual(self.browser.value("""fetch(arguments[0], { headers: { Authorization: arguments[1] } })
            .then(() => 'read', () => 'refused')""", f"{self.agent.url}/metrics", f"Bearer {self.agent.token}"),
                         "refused")
        self.assertIsNone(self.browser.value("""new Promise(resolve => document.body.append(Object.assign(
            document.createElement('iframe'), { src: arguments[0], onload: resolve }))).then(() => null)""",
                                             self.agent.url))
        self.assertTrue(any("frame-ancestors" in complaint for complaint in self.browser.take_complaints()))
        self.browser.open(f"http://{LOOPBACK_NAME}:{self.agent.port}/")
        self.assertIn("foreign_host", self.browser.value("document.body.textContent"))
        self.browser.take_requests()
        self.expected_complaints = [LOOPBACK_NAME, "favicon"]

    def check_looks(self, name):
        for scheme in "light", "dark":
            self.browser.emulate(*DESKTOP, scheme=scheme)
            self.check_contrast(scheme)
            self.picture(f"{name}-{scheme}")
        self.browser.emulate(*TELEPHONE, telephone=True)
        self.check_width(f"{name}-telephone")
        self.browser.emulate(*DESKTOP)

    def test_last_backup_in_any_light_and_width(self):
        self.visit(self.archive)
        self.expect_text("#backup", "kB, without data")
        self.check_looks("backup")

    @unittest.skipUnless(shutil.which("etcd"), "etcd is not installed")
    def test_trouble_comes_first_in_any_light_and_width(self):
        cluster = deploy("store", "consensus", consensus={"algorithm": "raft", "min_nodes": 3}, healing=False,
                         isolation="process")
        self.addCleanup(memories, "delete", cluster)
        with open(f"{os.environ['MEMORIES_STATE_DIR']}/local/{cluster}/nodes/node2/lock") as file:
            os.kill(int(file.read().split()[0]), signal.SIGKILL)
        self.visit()
        self.expect_text("#deployments tbody tr:first-child", "2 of 3")
        self.check_looks("list")
        self.browser.click("#deployments a")
        self.expect_text("#nodes", "unhealthy")
        self.browser.value("$('#log-node').focus()")
        self.browser.press(END)
        self.browser.wait_for("$('#log .source') && $$('#log .source').every(one => one.title.startsWith('node3/'))")
        self.check_looks("cluster")


if __name__ == "__main__":
    unittest.main(verbosity=2)
