"""How the files of the page are served."""
import re
import unittest

from harness import Server

READER = "token-of-a-reader"


class PageFiles(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(Server(tokens={READER: ("read", "farm")}))

    def get(self, path, headers=None):
        return self.server.ask("GET", path, token=None, headers=headers)

    def test_all_that_the_page_names_is_there_without_a_token(self):
        etags, paths = {}, ["/ui"]
        while paths:
            path = paths.pop()
            answer = self.get(path)
            self.assertEqual(answer.status, 200, path)
            self.assertEqual(answer.headers.get_all("X-Content-Type-Options"), ["nosniff"])
            self.assertEqual(answer.headers.get_all("Cache-Control"), ["no-cache"])
            etags[path] = answer.headers["ETag"]
            named = {"/ui/" + name for name in re.findall(r'"(?:/ui|\.)/([\w.-]+)"', answer.body.decode())}
            paths += named - {*etags, *paths}
        self.assertLessEqual({"/ui/theme.css", "/ui/basemap.js", "/ui/outlines.json"}, set(etags))
        self.assertNotEqual(etags["/ui/theme.css"], etags["/ui/notes.css"])

    def test_the_policy_allows_nothing_foreign_or_inline(self):
        policy = dict(part.split(None, 1) for part in self.get("/ui/").headers["Content-Security-Policy"].split(";"))
        self.assertEqual([policy["default-src"], policy["frame-ancestors"]], ["'none'", "'none'"])
        self.assertEqual(policy.pop("require-trusted-types-for"), "'script'")
        self.assertEqual(set(policy.values()), {"'none'", "'self'"})

    def test_a_file_that_the_browser_has_is_not_sent_again(self):
        first = self.get("/ui/main.js")
        again = self.get("/ui/main.js", {"If-None-Match": f'"other", W/{first.headers["ETag"]}'})
        self.assertEqual((again.status, again.body, again.headers["ETag"]), (304, b"", first.headers["ETag"]))
        self.assertEqual(self.get("/ui/main.js", {"If-None-Match": self.get("/ui").headers["ETag"]}).body, first.body)

    def test_leaflet_comes_with_its_license(self):
        if len(self.get("/ui/leaflet.js").body) < 1000:
            self.skipTest("the server was built without Leaflet")
        self.assertIn(b"Redistributions in binary form", self.get("/ui/leaflet-license.txt").body)

    def test_other_files_are_not_found(self):
        for path in ("/ui/page.c", "/ui/../page.c", "/ui/main.js/", "/ui/missing"):
            self.assertEqual(self.get(path).status, 404, path)

    def test_a_token_learns_what_it_may_do(self):
        self.assertEqual(self.get("/v1/token").status, 401)
        self.assertEqual(self.server.ask("GET", "/v1/token", token=READER).json, {"right": "read", "space": "farm"})
        self.assertEqual(self.server.ask("GET", "/v1/token?space=x").json, {"right": "write", "space": "x"})


if __name__ == "__main__":
    unittest.main(verbosity=2)
