"""Drives a headless Chromium through chromedriver (w3.org/TR/webdriver2)."""
import base64
import contextlib
import http.client
import json
import os
import re
import shutil
import subprocess
import tempfile
import time

import harness
from harness import PATIENCE_S

TAB, ENTER, ESCAPE = "\ue004", "\ue007", "\ue00c"
END, HOME, LEFT, UP, RIGHT, DOWN = "\ue010", "\ue011", "\ue012", "\ue013", "\ue014", "\ue015"
LOOPBACK_NAME = "memories.test"
FAR = "192.0.2.1"  # not loopback, but this machine in a network of the test's own

# It looks up no name, so neither the page nor Chromium itself can reach another machine. With the pipe it ends
# when its driver does.
FLAGS = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
         "--disable-component-update", "--disable-sync", "--no-proxy-server", "--lang=en-US", "--disable-dev-shm-usage",
         "--remote-debugging-pipe",
         f"--host-resolver-rules=MAP {LOOPBACK_NAME} 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE {FAR}"]

# It has the same engine, and costs far less, since it has no windows of its own to prepare.
SHELL = shutil.which("chromium-headless-shell")


def wait_until(condition, what):
    """As the harness's, but less often: each question takes time from the page that is waited for."""
    return harness.wait_until(lambda: condition() or time.sleep(0.15), what)


class Browser:
    """A context manager. Elements are named by CSS selectors."""

    def __enter__(self):
        with contextlib.ExitStack() as self.cleanup:
            directory = self.cleanup.enter_context(tempfile.TemporaryDirectory(ignore_cleanup_errors=True))
            self.start_driver(directory)
            flags = [*FLAGS, f"--user-data-dir={directory}/profile", *(["--no-sandbox"] if os.geteuid() == 0 else [])]
            self.session = "/session"
            self.session += "/" + self.command("", {"capabilities": {"alwaysMatch": {
                "browserName": "chrome-headless-shell" if SHELL else "chrome",
                "goog:chromeOptions": {"binary": SHELL or shutil.which("chromium"), "args": flags},
                "goog:loggingPrefs": {"browser": "ALL", "performance": "ALL"},
                "timeouts": {"script": PATIENCE_S * 1000},
            }}})["sessionId"]
            self.cleanup.callback(self.command, "", method="DELETE")
            self.cleanup = self.cleanup.pop_all()
        return self

    def __exit__(self, *_):
        self.cleanup.close()

    def start_driver(self, directory):
        def listening():
            with open(log.name) as file:
                said = file.read()
            assert driver.poll() is None, said
            return re.search(r"successfully on port (\d+)\.", said)

        with open(os.path.join(directory, "log"), "w") as log:
            driver = subprocess.Popen(["chromedriver", "--port=0"], stdout=log, stderr=log,
                                      env={**os.environ, "HOME": directory, "TMPDIR": directory})
        self.cleanup.callback(driver.wait)
        self.cleanup.callback(driver.kill)
        self.port = int(wait_until(listening, "chromedriver to listen").group(1))

    def command(self, path, body=None, method=None):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=3 * PATIENCE_S)) as link:
            link.request(method or ("GET" if body is None else "POST"), self.session + path,
                         None if body is None else json.dumps(body))
            response = link.getresponse()
            value = json.load(response)["value"]
        assert response.status == 200, f"{path} {body}: {value['message']}"
        return value

    def devtools(self, name, **parameters):
        return self.command("/goog/cdp/execute", {"cmd": name, "params": parameters})

    def emulate(self, width, height, telephone=False, scheme="light"):
        self.devtools("Emulation.setDeviceMetricsOverride", width=width, height=height, mobile=telephone,
                      deviceScaleFactor=2 if telephone else 1)
        self.devtools("Emulation.setTouchEmulationEnabled", enabled=telephone)
        self.devtools("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme},
                                                              {"name": "prefers-reduced-motion", "value": "reduce"}])

    def open(self, url):
        self.command("/url", {"url": url})

    def value(self, expression, *arguments):
        """Of JavaScript, in which $ and $$ find one element and all."""
        script = "const $ = s => document.querySelector(s), $$ = s => [...document.querySelectorAll(s)]; return "
        return self.command("/execute/sync", {"script": script + expression, "args": arguments})

    def wait_for(self, expression, *arguments):
        return wait_until(lambda: self.value(expression, *arguments), f"{expression} {arguments}")

    def texts(self, selector):
        return self.value("$$(arguments[0]).map(element => element.textContent)", selector)

    def is_shown(self, selector):
        return self.value("$$(arguments[0]).some(element => element.checkVisibility())", selector)

    def element(self, selector):
        wait_until(lambda: self.is_shown(selector), selector)
        return self.command("/element", {"using": "css selector", "value": selector})

    def click(self, selector):
        self.command("/element/{}/click".format(*self.element(selector).values()), {})

    def click_at(self, selector, x=0, y=0):
        """So many pixels from the element's middle."""
        self.command("/actions", {"actions": [{"type": "pointer", "id": "mouse", "actions": [
            {"type": "pointerMove", "origin": self.element(selector), "x": x, "y": y, "duration": 0},
            {"type": "pointerDown", "button": 0}, {"type": "pointerUp", "button": 0}]}]})

    def press(self, keys):
        actions = [{"type": kind, "value": key} for key in keys for kind in ("keyDown", "keyUp")]
        self.command("/actions", {"actions": [{"type": "key", "id": "keyboard", "actions": actions}]})

    def focused_label(self):
        """What a screen reader calls the element that has the focus."""
        return self.command("/element/{}/computedlabel".format(*self.command("/element/active").values())).strip()

    def take_complaints(self):
        """The console's errors and warnings since the last call."""
        entries = self.command("/se/log", {"type": "browser"})
        return [entry["message"] for entry in entries if entry["level"] in ("SEVERE", "WARNING")]

    def take_requests(self):
        """The requests since the last call, each with its url and headers."""
        events = [json.loads(entry["message"])["message"] for entry in self.command("/se/log", {"type": "performance"})]
        return [event["params"]["request"] for event in events if event["method"] == "Network.requestWillBeSent"]

    def screenshot(self):
        return base64.b64decode(self.command("/screenshot"))
