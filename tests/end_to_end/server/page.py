"""The page at /ui, in Chromium."""
import os
import tempfile
import unittest
import urllib.parse

from browser import DOWN, END, ENTER, ESCAPE, FAR, LOOPBACK_NAME, TAB, UP, wait_until
from harness import TOKEN, Server
from page_case import DESKTOP, HOSTILE, TELEPHONE, PageCase, point

READER = "token-of-a-reader"
NOTES = [
    {"id": "hail", "text": "Hail at about four; a third of the maize is down. The insurer wants photos by Friday.",
     "place": point(15.1, 48.66), "time": "2026-05-03T14:00:00Z", "tags": {"parcel": "17", "crop": "maize"}},
    {"id": "well", "text": "The well by the old barn has dropped 40 cm since April. Its pump draws air by noon.",
     "place": point(16.6, 47.85), "time": "2026-07-21T07:30:00Z", "tags": {"by": "Marta"}},
    {"id": "flood", "text": "Meadows along the Morava stood under water for nine days; no first cut this year.",
     "place": {"type": "Polygon", "coordinates": [[[16.8, 48.3], [17.2, 48.3], [17.3, 48.6], [17.2, 48.9],
                                                   [16.8, 48.9], [16.7, 48.6], [16.8, 48.3]]]},
     "time": "2026-03-10/2026-03-19", "tags": {"crop": "hay"}},
    {"id": "road", "text": "Road to the mill closed to loads over 7.5 t until the bridge is repaired.",
     "place": {"type": "LineString", "coordinates": [[13.6, 47.9], [14.1, 48.0], [14.6, 48.1]]},
     "time": "2026-06-01/.."},
    {"id": "seed", "text": "Order next year's seed before November: last time the early maize was sold out.",
     "tags": {"crop": "maize"}},
]
PACIFIC = [
    {"id": "suva", "text": "Reef off Suva: bleaching on the shallow flats", "place": point(178.4, -18.2)},
    {"id": "tonga", "text": "Reef at Tongatapu recovers", "place": point(-175.2, -21.1)},
    {"id": "ferry", "text": "Ferry to Vava'u",
     "place": {"type": "LineString", "coordinates": [[178.4, -18.2], [-174, -18.6]]}},
    {"id": "namib", "text": "Fog on the coast, at the same latitude", "place": point(13, -20)},
]


class Page(PageCase):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(Server(tokens={READER: ("read", "reader")}))
        cls.start_browser()

    def stored(self):
        return self.server.ask("GET", f"/v1/memories?space={self.space}").json["memories"]

    def expect_notes(self, *ids, among=NOTES):
        texts = [next(note["text"] for note in among if note["id"] == wanted) for wanted in ids]
        wait_until(lambda: self.browser.texts("#results:not(.loading) .note-text") == texts, f"the notes {ids}")

    def test_token_is_taken_from_the_address_and_kept_for_the_tab(self):
        self.visit()
        self.expect_text("#empty", "No notes yet")
        self.picture("empty")
        self.assertEqual(self.browser.value("[location.href, document.cookie, localStorage.length]"),
                         [f"{self.server.url}/ui", "", 0])
        self.store(NOTES[:1])
        self.browser.command("/refresh", {})
        self.expect_notes("hail")
        self.browser.click("#sign-out")
        self.browser.element("#token")
        self.assertEqual(self.browser.value("[sessionStorage.length, $$('.note').length]"), [0, 0])

    @unittest.skipUnless(os.environ.get("MEMORIES_TEST_ALONE"), "no network of its own")
    def test_no_token_is_asked_for_where_none_is_taken(self):
        self.expected_complaints = ["Cross-Origin-Opener-Policy", "403"]
        server = self.enterContext(Server("--listen", FAR))
        self.origin = f"http://{FAR}:{server.port}"
        self.browser.open(f"{self.origin}/ui#token={TOKEN}")
        self.expect_text("#use-https a", f"https://{FAR}:{server.port}/ui")
        self.picture("use-https")
        self.assertEqual(self.browser.value("[location.hash, $('#token'), sessionStorage.length]"), ["", None, 0])
        self.assertEqual(self.tokens_sent(), {"Bearer no-token"})

    def test_unencrypted_link_sends_no_token_unasked(self):
        self.expected_complaints = ["401"]
        script = self.browser.devtools("Page.addScriptToEvaluateOnNewDocument",
                                       source="Object.defineProperty(window, 'isSecureContext', {value: false})")
        self.addCleanup(self.browser.devtools, "Page.removeScriptToEvaluateOnNewDocument", **script)
        self.browser.open(f"{self.origin}/ui#token={TOKEN}")
        self.expect_text("#insecure", "not encrypted")
        self.assertEqual(self.tokens_sent(), {"Bearer no-token"})
        self.browser.press(ENTER)
        self.expect_text("#empty", "No notes yet")

    def test_name_without_https_is_told_what_to_use(self):
        self.origin = f"http://{LOOPBACK_NAME}:{self.server.port}"
        self.expected_complaints = ["Cross-Origin-Opener-Policy", "403"]
        self.browser.open(f"{self.origin}/ui")
        self.expect_text("#unstarted", "https")

    def test_keyboard_alone(self):
        self.store(NOTES)
        self.expected_complaints = ["401"]
        self.browser.open(f"{self.server.url}/ui")
        self.browser.element("#token")
        self.browser.press("wrong" + ENTER)
        refusal = self.server.ask("GET", "/v1/token", token="wrong").json["error"]["message"]
        self.expect_text("#sign-in-error", refusal[1:])
        self.picture("sign-in")
        self.browser.press(TOKEN + TAB + self.space + ENTER)
        self.expect_notes("well", "road", "hail", "flood", "seed")

        self.tab_to("The well")
        self.browser.press(DOWN + DOWN + DOWN + UP)
        self.assertEqual(self.browser.texts(".selected .id"), ["hail"])
        self.picture("desktop")
        self.tab_to("crop: maize")
        self.browser.press(ENTER)
        self.expect_notes("hail", "seed")
        self.browser.press(ENTER + TAB + "/insurers" + ENTER)
        self.expect_notes("hail")
        self.assertEqual(self.browser.value("$('#query').value"), "insurers")

        self.tab_to("Add note")
        self.browser.press(ENTER + "Frost" + ESCAPE + ENTER + " in the orchard" + TAB + "-33.9" + TAB + "18.4")
        self.tab_to("Time")
        self.browser.press("041220260530A")
        self.tab_to("Tags")
        self.browser.press("row = 4, apples" + ENTER)
        self.expect_text("#editor-error", '"apples" is not a pair')
        self.picture("editor")
        self.browser.press("=early" + ENTER)
        self.expect_text("#summary", "Note saved")
        self.assertEqual(self.browser.focused_label(), "Frost in the orchard")
        note, = [note for note in self.stored() if note["text"] == "Frost in the orchard"]
        self.assertEqual([note["place"], note["time"], note["tags"]],
                         [point(18.4, -33.9), "2026-04-12T05:30:00+02:00", {"row": "4", "apples": "early"}])

        self.tab_to("Delete")
        self.browser.press(ENTER + ENTER)  # the harmless answer comes first
        self.assertEqual(len(self.stored()), len(NOTES) + 1)
        self.browser.press(ENTER + TAB)
        self.picture("delete")
        self.browser.press(ENTER)
        self.expect_notes("hail")
        self.assertEqual(len(self.stored()), len(NOTES))
        self.assertEqual(self.browser.focused_label(), NOTES[0]["text"])

    def fill(self, **values):
        for name, value in values.items():
            self.browser.value("$(arguments[0]).value = arguments[1]", f"#{name}", value)

    def edit(self, note):
        self.visit([note])
        self.browser.click(".note-text")
        self.browser.click(".edit")

    def save(self):
        """Returns what the only note has then."""
        self.browser.click("#save")
        self.expect_text("#summary", "Note saved. 1 note")
        note, = self.stored()
        return {name: note[name] for name in ("id", "text", "place", "time", "tags") if note.get(name)}

    def test_edit_changes_only_what_is_touched(self):
        odd = {"a=b, c": ' "x", \\y\n', "__proto__": "", "one": ["item"]}
        note = {**NOTES[2], "id": "a/b?c", "tags": {"crop": ["hay", "clover"], "by": "Marta", **odd}}
        self.edit({**note, "created": "2020-03-20T09:00:00Z"})
        self.browser.press(" Reseed." + ESCAPE)
        self.assertEqual(self.browser.focused_label(), note["text"])
        self.browser.click("#add")
        self.assertEqual(self.browser.value("$('#text').value"), "")
        self.browser.press(ESCAPE)
        self.browser.click(".note-text")
        self.browser.click(".edit")
        if self.has_map:
            self.browser.click_at("#map")  # it does not replace the area
        self.picture("edit")
        note["text"] += " Reseed."
        self.assertEqual(self.save(), note)
        self.assertRegex(self.browser.texts(".written")[0], r"^Written Mar 20, 2020, 10:00\sAM, edited ")
        self.picture("edited")

        self.browser.click(".edit")
        line = self.browser.value("$('#tags').value")
        self.fill(time="2026-03-10/..", tags=line.replace("by=Marta", "row=1, row=2").replace("crop=hay", ""))
        self.browser.click("#keep-shape")
        self.browser.press(TAB + "48" + TAB + "17")
        self.assertEqual(self.save(), {**note, "time": "2026-03-10/..", "place": point(17, 48),
                                       "tags": {"crop": ["clover"], "row": ["1", "2"], **odd}})
        self.browser.click(".edit")
        self.fill(time="", tags="", latitude="", longitude="")
        self.browser.value("$('#latitude').dispatchEvent(new Event('input'))")
        self.assertEqual(self.save(), {"id": note["id"], "text": note["text"]})

    def test_conflict_shows_the_other_version_and_keeps_both_changes(self):
        self.expected_complaints = ["412"]
        note = {**NOTES[0], "text": "Two\r\nlines", "time": "2026-05-03T19:30:45-07:00"}
        self.edit(note)
        theirs = {**note, "text": HOSTILE, "tags": {"parcel": "18", "crop": "maize"}}
        self.store([theirs])
        self.fill(tags="crop=rye, parcel=17")
        self.browser.click("#save")
        self.expect_text("#editor-error", HOSTILE)
        self.picture("conflict")
        self.assertEqual(self.stored()[0]["tags"], theirs["tags"])
        self.assertEqual(self.save(), {**theirs, "tags": {"parcel": "18", "crop": "rye"}})
        self.assertEqual(self.browser.focused_label(), HOSTILE)

    def test_values_of_one_tag_narrow_the_list(self):
        notes = [{"id": name, "text": f"Lunch {name}", "tags": {"with": people}}
                 for name, people in (("a", ["Ann", "Bob"]), ("b", "Ann"), ("c", ["Bob"]))]
        self.visit(notes)
        self.expect_text(".written", "Written")
        self.browser.click(".note .chip")
        self.expect_notes("a", "b", among=notes)
        self.browser.click(".note .chip:nth-child(2)")
        self.expect_notes("a", among=notes)
        self.search("lunch")
        self.expect_text("#summary", "1 match")
        self.browser.click("#tag-filters .chip")
        self.expect_text("#summary", "2 matches")

    def test_spaces_are_offered(self):
        self.server.ask("PUT", "/v1/memories/seed?space=zoo", NOTES[4])
        self.visit()
        self.expect_text("#spaces", "zoo (1)")
        self.tab_to("Space")
        self.browser.press("z")
        self.expect_notes("seed")
        self.expect_text("#account", "Space: zoo")

    def test_import_of_a_table(self):
        def choose(content):
            with open(path, "w") as file:
                file.write(content)
            field = self.browser.devtools("Runtime.evaluate", expression="document.getElementById('import-file')")
            self.browser.devtools("DOM.setFileInputFiles", files=[path], objectId=field["result"]["objectId"])

        self.expected_complaints = ["400"]
        path = os.path.join(self.enterContext(tempfile.TemporaryDirectory()), "Notes.txt")
        self.visit()
        self.browser.click("#add")
        choose("text,time\nSown,soon\n")
        self.expect_text("#import-error", "soon")
        self.browser.click("#import-cancel")
        self.browser.wait_for("$('#editor').ariaBusy === 'false'")
        choose("id,text,crop\na,Sown,rye\nb,Mown,hay\nb,Mown twice,hay\n")
        self.expect_text("#import-preview", "New2")
        self.browser.click("#import-start")
        self.expect_text("#summary", "imported. 2 notes")
        self.expect_text("#warnings", "id")
        self.assertEqual(sorted(self.browser.texts(".note .chip")), ["crop: hay", "crop: rye"])
        self.picture("imported")

        self.browser.click("#add")
        choose("id;Notiz;time\na;Vet came;03/05/2026 14:30\nc;Lame;\n")
        for question, keys in ("Which column", "Notiz" + ENTER), ("Which comes", "3"), ("In which", "Asia/Tokyo" + TAB):
            self.expect_text("#import-error", question)
            self.assertNotIn("URL", self.browser.texts("#import-error")[0])
            self.picture("import-question")
            self.browser.press(keys)
        self.expect_text("#import-preview", "Replaced for good1")
        self.expect_text("#import-preview", "Replaces a: Sown")
        self.picture("import-preview")
        address = f"/v1/memories/a?space={self.space}"
        self.assertEqual(self.server.ask("GET", address).json["text"], "Sown")
        self.browser.click("#import-start")
        self.expect_text("#summary", "2 imported, 1 replaced")
        self.assertEqual(self.server.ask("GET", address).json["time"], "2026-05-03T14:30:00+09:00")

    def test_conditions_on_tags(self) -> None:
        def type_in(line: str) -> None:
            self.browser.value("($('#condition').value = '', $('#condition').focus())")
            self.browser.press(line + ENTER)

        tags = {"a": {"user": "ann", "size": "9"}, "b": {"user": "bob", "size": "10"}, "c": {"user": "Cy Lee"}}
        notes = [{"id": id, "text": f"Lunch {id}", "tags": tags[id]} for id in tags]
        self.visit(notes)
        for line, wanted in (("user=ann OR user=bob, size>9", "b"), ("user=ann or user=bob and size>9", "ab"),
                             ("user='Cy Lee' or user=“ann”", "ac"),
                             ("not size", "c"), ('not (user="Cy Lee" or size >= 10)', "a"), ("user!=ann", "bc")):
            type_in(line)
            self.expect_notes(*wanted, among=notes)
        self.search("lunch")
        self.expect_text("#summary", "2 matches")
        self.picture("conditions")
        type_in("user=Cy Lee")
        self.expect_text("#failure-message", "before Lee")
        type_in("user:ann")
        self.expect_text("#failure-message", "user=ann")

    def test_time_range_is_in_local_days(self):
        night = {"id": "night", "text": "Just after midnight in Vienna", "time": "2026-05-03T22:30:00Z"}
        self.visit([*NOTES, night])
        self.browser.value("$('#from').focus()")
        self.browser.press("05042026")
        self.expect_notes("well", "road", "night", among=[*NOTES, night])
        self.tab_to("To")
        self.browser.press("05042026")
        self.expect_notes("night", among=[night])
        self.search("hail")
        self.expect_text("#empty", "Nothing found")
        self.browser.click("#clear")
        self.expect_text("#summary", "6 notes")

    def test_map_and_list_select_each_other(self):
        self.need_map()
        self.visit(NOTES)
        for note, word in zip(NOTES, ("hail", "pump", "meadows", "bridge")):
            self.search(word)
            self.expect_notes(note["id"])
            self.browser.value("new Promise(done => requestAnimationFrame(done))")
            self.browser.click_at("#map")
            self.expect_text(".selected .id", note["id"])
            self.assertFalse(self.browser.is_shown("#place, .map-hint, .look"))  # there are no sources
            self.browser.click_at("#map", -300, 200)
            self.browser.wait_for("!$('.selected') && !$('.leaflet-tooltip')")
            self.browser.click(".note-text")
            self.expect_text(".leaflet-tooltip", note["text"])
            self.browser.press(ENTER)
            self.browser.wait_for("!$('.selected')")

    def test_small_field_is_seen_from_afar(self):
        self.need_map()
        ring = [[15, 48], [15.001, 48], [15.001, 48.001], [15, 48]]
        self.visit([{"id": "field", "text": "A field", "place": {"type": "Polygon", "coordinates": [ring]}},
                    {"text": "Far away", "place": {"type": "MultiPoint", "coordinates": [[-5, 48], [35, 48]]}}])
        self.browser.value("new Promise(done => requestAnimationFrame(done))")
        self.browser.click_at("#map", 9)
        self.expect_text(".selected .id", "field")

    def test_click_on_the_map_gives_the_place(self):
        self.need_map()
        self.visit(PACIFIC[:2])
        self.browser.click("#add")
        self.browser.press("Buoy")
        self.browser.click_at("#map")
        self.browser.click("#save")
        self.expect_text("#summary", "Note saved")
        (longitude, latitude), = [note["place"]["coordinates"] for note in self.stored() if note["text"] == "Buoy"]
        self.assertAlmostEqual(longitude, -178.4, delta=0.1)
        self.assertAlmostEqual(latitude, -19.65, delta=0.1)

    def test_view_across_180_degrees(self):
        self.need_map()
        self.visit(PACIFIC)
        self.search("ferry")
        self.expect_notes("ferry", among=PACIFIC)
        self.browser.click("#in-view")
        self.search("")
        wait_until(lambda: sorted(self.browser.texts(".note .note-text")) == sorted(n["text"] for n in PACIFIC[:3]),
                   "the notes on both sides")
        self.picture("pacific")
        query = urllib.parse.urlsplit([url for url in self.requested() if "bbox=" in url][-1]).query
        west, _, east, _ = map(float, urllib.parse.parse_qs(query)["bbox"][0].split(","))
        self.assertTrue(170 < west < 180 and -180 < east < -165, query)
        self.browser.click("#zoom-in")
        self.browser.click("#zoom-in")
        self.expect_notes("ferry", among=PACIFIC)
        self.tab_to("Ferry")
        self.browser.press(ENTER + TAB + ENTER)  # "Zoom to"
        self.expect_text("#summary", "3 notes")
        self.assertEqual(self.browser.focused_label(), "Ferry to Vava'u")

    def test_hostile_text_stays_text(self):
        note = {"id": "<b>?a=1#/%2F\"'", "text": HOSTILE, "place": point(0, 0),
                "tags": {"<i>&x": HOSTILE, "__proto__": "1"}}
        self.visit([note, NOTES[4]])
        self.search(HOSTILE)
        self.expect_notes(note["id"], among=[note])
        self.browser.click(".note-text")
        self.assertEqual(self.browser.texts(".selected .id"), [note["id"]])
        self.assertEqual(self.browser.texts(".note .chip"), [f"<i>&x: {HOSTILE}", "__proto__: 1"])
        self.assertEqual(self.browser.texts(".leaflet-tooltip"), [HOSTILE] * self.has_map)
        self.search("")
        self.expect_text("#summary", "2 notes")
        self.browser.click(".note .chip[tabindex='0']")
        self.expect_notes(note["id"], among=[note])
        self.browser.click(".remove")
        self.assertEqual(self.browser.texts("#confirm-text"), [HOSTILE])
        self.assertEqual(self.browser.value("[document.title, $('main img, main script, b, i')]"), ["Memories", None])
        self.browser.click("#delete")
        self.expect_text("#summary", "Note deleted")
        self.assertEqual([note["id"] for note in self.stored()], ["seed"])

    def test_reader_is_offered_no_changes(self):
        self.visit(NOTES, token=READER)
        self.browser.click(".note-text")
        self.expect_text("#account", "Read only")
        self.expect_text(".id", "well")
        self.assertFalse(self.browser.is_shown("#add, .edit, .remove, #spaces"))

    def test_errors_have_the_servers_message(self):
        self.expected_complaints = ["412", "413", "ERR_INTERNET_DISCONNECTED"]
        self.visit(NOTES[:1])
        self.store([{**NOTES[0], "text": "Changed by somebody else"}])
        self.browser.click(".note-text")
        self.browser.click(".remove")
        self.browser.click("#delete")
        self.expect_text("#confirm-error", "revision")
        self.browser.click("#keep")

        self.browser.click("#add")
        self.browser.value("$('#text').value = 'x'.repeat(70000)")
        self.browser.click("#save")
        self.expect_text("#editor-error", "70000 bytes")
        self.browser.click("#cancel")

        conditions = {"latency": 0, "downloadThroughput": -1, "uploadThroughput": -1}
        self.browser.devtools("Network.emulateNetworkConditions", offline=True, **conditions)
        try:
            self.search("")
            self.expect_text("#failure", "The server does not answer")
            self.picture("failure")
        finally:
            self.browser.devtools("Network.emulateNetworkConditions", offline=False, **conditions)
        self.browser.click("#retry")
        self.expect_text(".note-text", "Changed by somebody else")

    def test_search_goes_on_when_a_restore_has_undone_a_change(self):
        self.expected_complaints = ["503"]
        self.visit(NOTES)
        # The server is behind the revision that it has acknowledged.
        self.browser.value("""(real => void (window.fetch = async (url, options) => {
            const response = await real(url, options);
            if (options.method !== "POST" || url.pathname !== "/v1/memories")
                return response;
            return Response.json({ ...await response.json(), revision: 1e9 });
        }))(window.fetch.bind(window))""")
        self.browser.click("#add")
        self.browser.value("$('#text').value = 'Undone'")
        self.browser.click("#save")
        self.expect_text("#summary", "Note saved")
        self.search("insurers")
        self.expect_notes("hail")

    def test_thousands_come_in_parts(self):
        self.visit([{"id": f"{number:04}", "text": f"Tree {number} was measured", "tags": {"row": str(number // 50)},
                     "place": point(9 + number * 0.6180339 % 1 * 8, 46 + number * 0.4142135 % 1 * 5)}
                    for number in range(2500)])
        for summary in ("The first 1,000 notes", "The first 2,000 notes"):
            self.expect_text("#summary", summary)
            self.browser.click("#more")
        self.expect_text("#summary", "2,500 notes")
        self.assertEqual(self.browser.focused_label(), "Tree 2000 was measured")
        self.browser.press(END)
        self.expect_text(".selected .id", "2499")
        self.picture("thousands")
        self.assertLess(len(self.browser.texts(".note")), 500)
        self.browser.value("$('#list').scrollTop = $('#list').scrollHeight * 0.2")
        self.browser.wait_for("/Tree [3-6]\\d\\d /.test("
                              "document.elementFromPoint(250, 600).closest('li').textContent)")
        self.search("trees")
        self.expect_text("#summary", "The 50 best matches")
        self.browser.click("#more")
        self.expect_text("#summary", "The 200 best matches")

    def test_telephone_needs_no_sideways_scrolling(self):
        self.browser.emulate(*TELEPHONE, telephone=True)
        self.browser.open(f"{self.server.url}/ui")
        self.browser.element("#token")
        self.check_width("telephone-sign-in")
        self.visit([*NOTES, {"id": "w" * 256, "text": "w" * 400, "tags": {"w" * 60: "w" * 200}, "time": "2000-01-01"}])
        self.check_width("telephone")
        self.browser.click(".note:nth-child(5) .note-text")
        self.browser.click(".selected .chip")
        self.expect_text("#summary", "1 note")
        self.check_width("telephone-long")
        self.browser.click("#add")
        self.check_width("telephone-editor")

    def test_dark_and_light_are_legible(self):
        self.block()
        self.visit(NOTES)
        self.browser.click(".note:nth-child(4) .note-text")
        for scheme in ("dark", "light"):
            self.browser.emulate(*DESKTOP, scheme=scheme)
            self.check_contrast(scheme)
            if len(self.server.ask("GET", "/ui/outlines.json").body) > 1000:
                self.browser.wait_for("""$$('.leaflet-tile').some(tile => {
                    const [red, , , opacity] = tile.getContext('2d').getImageData(9, 9, 1, 1).data;
                    return opacity === 255 && red < 60 === arguments[0] && (red < 60 || red > 230);
                })""", scheme == "dark")
            self.picture(scheme)
        self.expected_complaints = ["willReadFrequently"]

    def test_page_works_without_leaflet(self):
        self.block("*/leaflet.js")
        self.visit(NOTES)
        self.browser.click("#add")
        self.browser.press("No map" + TAB + "1" + TAB + "2" + ENTER)
        self.expect_text(".selected .place", "1° N, 2° E")
        self.assertFalse(self.browser.is_shown("#map, .zoom"))
        self.picture("without-map")


if __name__ == "__main__":
    unittest.main(verbosity=2)
