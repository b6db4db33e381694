"""What the tests of pages in Chromium share. With SCREENSHOTS=DIRECTORY they leave pictures there."""
import json
import os
import unittest

from browser import ENTER, TAB, Browser
from harness import TOKEN

DESKTOP, TELEPHONE = (1024, 680), (360, 700)
HOSTILE = """<img src=/injected onerror="document.title='injected'"><script>document.title='injected'</script>&amp;"""


def point(longitude, latitude):
    return {"type": "Point", "coordinates": [longitude, latitude]}


def luminance(color):
    parts = [int(part) / 255 for part in color.partition("(")[2].rstrip(")").split(",")[:3]]
    return sum(weight * (part / 12.92 if part <= 0.04045 else ((part + 0.055) / 1.055) ** 2.4)
               for weight, part in zip((0.2126, 0.7152, 0.0722), parts))


class BrowserCase(unittest.TestCase):
    """For any page. It needs a `browser`, and a list `requests`."""

    def requested(self):
        self.requests += self.browser.take_requests()
        return [request["url"] for request in self.requests]

    def expect_text(self, selector, part):
        self.browser.wait_for("$$(arguments[0]).some(element => element.checkVisibility() && "
                              "element.textContent.includes(arguments[1]))", selector, part)

    def tab_to(self, label):
        """On the way everything has to have a name."""
        for _ in range(60):
            self.browser.press(TAB)
            if self.browser.value("document.activeElement === document.body"):
                continue
            found = self.browser.focused_label()
            self.assertTrue(found, self.browser.value("document.activeElement.outerHTML"))
            if found.startswith(label):
                return
        self.fail(f"the Tab key does not reach {label}")

    def picture(self, name):
        if directory := os.environ.get("SCREENSHOTS"):
            self.browser.wait_for("!$('.leaflet-container') || $('.leaflet-tile-loaded')")
            with open(os.path.join(directory, f"{name}.png"), "wb") as file:
                file.write(self.browser.screenshot())

    def check_contrast(self, scheme):
        pairs = self.browser.value("""$$('body *').filter(element => element.checkVisibility() &&
            [...element.childNodes].some(node => node instanceof Text && node.data.trim())).map(element => {
                let behind = element;
                while (getComputedStyle(behind).backgroundColor.startsWith('rgba'))
                    behind = behind.parentElement;
                return [element.textContent, getComputedStyle(element).color,
                        getComputedStyle(behind).backgroundColor];
            })""")
        self.assertGreater(len(pairs), 20)
        for text, *colors in pairs:
            darker, lighter = sorted(map(luminance, colors))
            self.assertGreaterEqual((lighter + 0.05) / (darker + 0.05), 4.5, (scheme, text, colors))  # WCAG 1.4.3
        self.assertEqual(luminance(pairs[0][2]) < 0.1, scheme == "dark")

    def check_width(self, name):
        self.picture(name)
        self.assertEqual(self.browser.value("[innerWidth, document.documentElement.scrollWidth]"), [360, 360], name)
        self.assertEqual(self.browser.value("""$$('button, input, select, dd, textarea, .note-text, .id')
            .filter(element => !element.closest('#map') && element.getBoundingClientRect().right > 360)
            .map(e => e.outerHTML)"""), [])


class PageCase(BrowserCase):
    """Each test has a space of its own, and ends with a look at the console and at what the page has asked for."""

    @classmethod
    def start_browser(cls):
        """When the class has its `server`."""
        cls.browser = cls.enterClassContext(Browser())
        cls.browser.devtools("Emulation.setTimezoneOverride", timezoneId="Europe/Vienna")
        cls.has_map = len(cls.server.ask("GET", "/ui/leaflet.js").body) > 1000

    def setUp(self):
        self.space = self._testMethodName.removeprefix("test_").split("_")[0]
        self.origin, self.requests, self.expected_complaints = self.server.url, [], []
        self.browser.open(f"{self.server.url}/ui/icon.svg")
        self.browser.value("sessionStorage.clear()")
        self.browser.emulate(*DESKTOP)
        self.block(*[] if "SCREENSHOTS" in os.environ else ["*/outlines.json"])
        self.browser.take_requests()
        self.browser.take_complaints()

    def tearDown(self):
        for complaint in self.browser.take_complaints():
            self.assertTrue(any(part in complaint for part in [*self.expected_complaints, "BLOCKED_BY_CLIENT"]),
                            complaint)
        for url in self.requested():
            self.assertTrue(url.startswith((f"{self.origin}/", "data:image/svg")), url)  # the date fields' icon
            self.assertNotIn(TOKEN, url)

    def block(self, *patterns):
        """Painting the map's outlines costs as much as the rest of a test, so only those that look at them do it."""
        self.browser.devtools("Network.setBlockedURLs", urls=patterns)

    def tokens_sent(self):
        self.requested()
        return {request["headers"].get("Authorization") for request in self.requests} - {None}

    def need_map(self):
        if not self.has_map:
            self.skipTest("the server was built without Leaflet")

    def store(self, notes):
        body = "".join(json.dumps(note) + "\n" for note in notes).encode()
        answer = self.server.ask("POST", f"/v1/memories?space={self.space}", body,
                                 headers={"Content-Type": "application/x-ndjson"})
        self.assertEqual(answer.status, 200, answer)

    def visit(self, notes=(), token=TOKEN):
        if notes:
            self.store(notes)
        self.browser.open(f"{self.server.url}/ui#token={token}" + (f"&space={self.space}" if token == TOKEN else ""))
        self.browser.wait_for("/note/.test($('#summary').textContent)")

    def search(self, text):
        self.browser.value("($('#query').value = '', $('#query').focus())")
        self.browser.press(text + ENTER)
