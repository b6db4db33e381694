"""What an import does to stored notes, and its options, in each format."""
import json
import random
import unittest
import zoneinfo
from datetime import datetime, timedelta
from typing import Any
from unittest.mock import patch
from urllib.parse import urlencode

from harness import Server

CSV, JSON, LINES, GEOJSON = "text/csv", "application/json", "application/x-ndjson", "application/geo+json"
server = Server(environment={"TZDIR": "/nonexistent", "MEMORIES_SERVER_IMPORT_CONVERTS_NUMBERS": "true"})


def setUpModule() -> None:
    unittest.enterModuleContext(server)


def saved(kind: str, rows: list[dict[str, Any]]) -> str:
    if kind == CSV:
        return "\n".join([",".join(rows[0]), *(",".join(map(str, row.values())) for row in rows)])
    if kind == GEOJSON:
        return json.dumps({"features": [{"type": "Feature", "properties": row} for row in rows]})
    return json.dumps(rows) if kind == JSON else "\n".join(map(json.dumps, rows))


def sheet(kind: str, *texts: str) -> str:
    return saved(kind, [{"id": number, "text": text} for number, text in enumerate(texts, 1)])


class Imports(unittest.TestCase):
    def setUp(self) -> None:
        server.ask("DELETE", "/v1/memories?all=true")

    def send(self, kind: str, body: str, **options: str) -> Any:
        return server.ask("POST", "/v1/memories?" + urlencode(options), body.encode(),
                          headers={"Content-Type": kind}).json

    def load(self, kind: str, body: str, **options: str) -> dict[str, Any]:
        """The counts that are not 0, and that of the warnings. A dry run has to foretell them."""
        before = self.notes()
        foretold = self.send(kind, body, dry_run="true", **options)
        self.assertEqual(self.notes(), before)
        answer = self.send(kind, body, **options)
        self.assertEqual({**answer, "dry_run": True, "revision": 0}, {**foretold, "revision": 0})
        answer.update(count=0, revision=0, replaces=0, warnings=len(answer.get("warnings", [])))
        return {name: value for name, value in answer.items() if value}

    def notes(self) -> list[Any]:
        return list(map(json.loads, server.ask("GET", "/v1/memories?f=jsonl").body.splitlines()))

    def texts(self) -> list[str]:
        return sorted(note["text"] for note in self.notes())

    def test_row_numbers_replace_nothing_of_another_sheet(self) -> None:
        for kind in CSV, GEOJSON, JSON:
            self.setUp()
            self.assertEqual(self.load(kind, sheet(kind, "a", "b")), {"new": 2})
            self.assertEqual(self.load(kind, sheet(kind, "c", "d", "e")), {"new": 3, "renamed": 2, "warnings": 1})
            before = self.notes()
            self.assertEqual(self.load(kind, sheet(kind, "c", "d", "e")), {"same": 3})
            self.assertEqual(self.load(kind, sheet(kind, "a", "b")), {"same": 2})
            self.assertEqual((self.notes(), self.texts()), (before, list("abcde")))

    def test_row_numbers_replace_without_the_rule(self) -> None:
        with Server(environment={"MEMORIES_SERVER_IMPORT_KEEPS_BOTH": "false"}) as other:
            self.enterContext(patch.dict(globals(), server=other))
            for kind in CSV, GEOJSON, JSON:
                self.setUp()
                self.load(kind, sheet(kind, "a", "b"))
                self.assertEqual(self.load(kind, sheet(kind, "c", "b")), {"replaced": 1, "same": 1, "warnings": 1})
                self.assertEqual(self.load(kind, sheet(kind, "d"), existing="both"), {"new": 1, "renamed": 1})
                self.assertEqual(self.texts(), list("bcd"))

    def test_a_relation_without_an_owner_is_adopted_once(self) -> None:
        def export(*users: str) -> str:
            relation = {"source": "tom", "relationship": "likes", "target": "tea"}
            return json.dumps({"results": [], "relations": [{**relation, "user_id": user or None} for user in users]})

        self.load(JSON, export(""))
        path = "/v1/memories/" + self.notes()[0]["id"]
        self.assertEqual(self.load(JSON, export("ann"), existing="keep"), {"kept": 1})
        self.assertEqual(self.load(JSON, export("ann", "bob")), {"replaced": 1, "new": 1, "warnings": 1})
        self.assertEqual(self.load(JSON, export("bob", "ann", "cy")), {"same": 2, "new": 1})
        self.assertEqual(server.ask("GET", path).json["tags"]["user_id"], "ann")

    def test_a_row_number_has_any_format(self) -> None:
        names = "A1", "Б1", "2026-05-03", "10.0.0.1", "192.168.100.200", "1.2.3"
        for id in "1,000", "1,0", "'001", "1\u202f000", "1’000", "１", "(1)", "1.00E+03", "1.000.000", *names:
            times = "2026-01-01T10:00:00.123456Z;" * 2
            answers = [self.load(CSV, f"id;created_at;updated_at;text\n{id};{times}{text}") for text in ("well", "vet")]
            self.assertIn("replaced" if id in names else "renamed", answers[1], id)

    def test_stacked_tables_keep_all_rows(self) -> None:
        stacked = "\n".join(sheet(CSV, *texts) for texts in ("ab", "cd", "ed"))
        for options in {}, {"existing": "both"}, {"existing": "keep"}:
            self.setUp()
            self.assertEqual(self.load(CSV, stacked, **options)["renamed"], 3)
            self.assertEqual(self.load(CSV, stacked, **options)["same"], 5)
            self.assertEqual((self.texts(), self.notes()[0]["text"]), (list("abcde"), "a"))

    def test_a_second_sheet_is_corrected_and_sent_again(self) -> None:
        self.load(CSV, sheet(CSV, "well"))
        self.assertRegex(self.send(CSV, sheet(CSV, "vet"))["warnings"][0], 'edit an export.*defaults: "1.0"')
        self.assertEqual(self.send(CSV, sheet(CSV, "x"), existing="replace", dry_run="true")["replaces"],
                         [{"id": "1", "text": "well"}])
        self.load(CSV, server.ask("GET", "/v1/memories?f=csv").body.decode().replace("vet", "vet fixed"))
        self.assertEqual(self.texts(), ["vet fixed", "well"])
        server.ask("DELETE", "/v1/memories/1")
        self.assertEqual(self.load(CSV, sheet(CSV, "vet")), {"kept": 1})

    def test_an_edited_tag_keeps_the_vector(self) -> None:
        self.load(LINES, json.dumps({"id": 1, "text": "x", "tags": {"u": "ann"}, "vector": [1, 2], "model": "m",
                                     "created": "2020-01-01T10:00:00Z"}))
        [before] = self.notes()
        edited = server.ask("GET", "/v1/memories?f=csv").body.decode().replace("ann", "bob")
        self.assertEqual(self.load(CSV, edited), {"replaced": 1, "warnings": 1})
        self.assertEqual(self.load(CSV, edited), {"same": 1})
        [after] = self.notes()
        self.assertEqual({name for name in before if before[name] != after[name]}, {"tags", "updated", "revision"})

    def test_columns_and_members_of_other_names(self) -> None:
        body = "Notiz;Datum;Uhrzeit\nx;20.7.2026;14:30"
        self.load(CSV, body, text="Notiz", date_column="Datum", time_column="Uhrzeit", zone="+02:00")
        self.assertEqual(self.notes()[0]["time"], "2026-07-20T14:30:00+02:00")
        self.assertIn('no column "Tag"', self.send(CSV, body, text="Notiz", date_column="Tag")["error"]["message"])
        self.assertIn("text=text", self.send(JSON, '[{"text": "x", "user": "y"}]')["error"]["message"])

    def test_each_format_follows_the_choice(self) -> None:
        for kind in CSV, JSON, LINES, GEOJSON:
            self.setUp()
            self.load(kind, sheet(kind, "a", "b"))
            self.assertEqual(self.load(kind, sheet(kind, "a", "x"), existing="keep"), {"same": 1, "kept": 1})
            self.assertEqual(self.load(kind, sheet(kind, "a", "c"), existing="replace"), {"same": 1, "replaced": 1})
            self.assertEqual(self.load(kind, sheet(kind, "d"), existing="both"), {"new": 1, "renamed": 1})
            self.assertEqual(self.load(kind, sheet(kind, "y"), id_prefix="vet-"), {"new": 1})
            self.assertEqual(self.load(kind, sheet(kind, "e"), id_prefix="vet-"), {"replaced": 1, "warnings": 1})
            self.assertEqual(self.texts(), list("acde"))
        page = json.dumps({"memories": [{"id": 1, "text": "z"}]})
        self.assertEqual((self.send(JSON, page, dry_run="true")["replaced"], self.texts()), (1, list("acde")))
        self.assertEqual(self.send(JSON, page)["replaced"], 1)

    def test_counts_hold_over_batches_and_repeated_ids(self) -> None:
        chance = random.Random(1)
        model: dict[str, str] = {}
        for _ in range(2):
            rows = [{"id": f"n{chance.randrange(4000)}", "text": chance.choice("ab")} for _ in range(4000)]
            last = {row["id"]: row["text"] for row in rows}
            new, same = len(last.keys() - model), len(last.items() & model.items())
            answer = self.load(LINES, saved(LINES, rows))
            self.assertEqual([answer.get(name, 0) for name in ("new", "same", "replaced")],
                             [new, same, len(last) - new - same])
            model.update(last)
            self.assertEqual({note["id"]: note["text"] for note in self.notes()}, model)

    def test_an_export_is_the_same_and_can_be_edited(self) -> None:
        for kind in CSV, LINES, GEOJSON:
            self.setUp()
            self.load(LINES, saved(LINES, [{"id": number, "text": text, "vector": [0.1, 2], "time": "2026-05",
                                            "tags": {"vector": ["1"], "model": "T"}}
                                           for number, text in enumerate(["Hail", "Rain"])]))
            export = server.ask("GET", "/v1/memories", headers={"Accept": kind}).body.decode()
            self.assertEqual(self.load(kind, export), {"same": 2})
            self.assertEqual(self.load(kind, export.replace("Rain", "Snow")), {"same": 1, "replaced": 1, "warnings": 1})
            self.assertEqual((self.texts(), self.notes()[0]["vector"]), (["Hail", "Snow"], [0.1, 2]))

    def test_a_refusal_names_the_option_that_settles_it(self) -> None:
        for kind in CSV, JSON, LINES, GEOJSON:
            self.setUp()
            body = saved(kind, [{"Notiz": "Vet came", "time": "03/05/2026 14:30", "farm": "north"}])
            missing = {"text": "Notiz", "dates": "dmy", "zone": "Europe/Vienna"}
            given = {"text": missing.pop("text")} if kind == GEOJSON else {}
            while missing:
                error = self.send(kind, body, **given)["error"]
                self.assertIn(error["option"] + "=", error["message"])
                self.assertNotIn("URL", self.send(kind, body, advice="false", **given)["error"]["message"])
                given[error["option"]] = missing.pop(error["option"])
            self.load(kind, body, **given)
            self.assertEqual([(note["text"], note["time"], note["tags"]["farm"]) for note in self.notes()],
                             [("Vet came", "2026-05-03T14:30:00+02:00", "north")])

    def test_zones_agree_with_tzdata(self) -> None:
        chance = random.Random(1)
        names = sorted(name for name in zoneinfo.available_timezones() if "/" in name)
        for name in "Europe/Dublin", "Australia/Lord_Howe", "America/St_Johns", *chance.sample(names, 20):
            times = [datetime(1973, 1, 1) + timedelta(minutes=chance.randrange(66_000_000)) for _ in range(50)]
            rows = [{"id": f"n{number:02}", "text": "x", "time": time} for number, time in enumerate(times)]
            self.send(CSV, saved(CSV, rows), zone=name)
            self.assertEqual([note["time"] for note in self.notes()],
                             [time.replace(tzinfo=zoneinfo.ZoneInfo(name)).isoformat() for time in times], name)

    def test_a_skipped_or_repeated_hour_is_told(self) -> None:
        for day, offsets, word in ("2024-03-31", "1112", "skip"), ("2024-10-27", "2221", "repeat"):
            for clock, offset in zip(("01:59", "02:00", "02:59", "03:00"), offsets):
                answer = self.send(CSV, f"id,text,time\na,x,{day} {clock}", zone="europe/vienna", existing="replace")
                self.assertEqual(self.notes()[0]["time"], f"{day}T{clock}:00+0{offset}:00")
                self.assertEqual(word in str(answer.get("warnings")), clock.startswith("02"))
        for zone, year in ("Vienna", 2026), ("", 2026), ("Europe/Vienna", 2100):
            self.assertEqual(self.send(CSV, f"text,time\nx,{year}-01-01 10:00", zone=zone)["error"]["option"], "zone")

    def column(self, cells: list[str], **options: str) -> tuple[list[str], str]:
        """The values that a column gives, and the warnings."""
        self.setUp()
        rows = "".join(f"n{number};x;{cell}\n" for number, cell in enumerate(cells))
        warnings = self.send(CSV, "id;text;size\n" + rows, **options).get("warnings", [])
        return [note["tags"]["size"] for note in self.notes()], " ".join(warnings)

    def test_a_column_shows_how_it_writes_numbers(self) -> None:
        for cells, wanted in (("12,5|14|0,75|n/a|-3,10|1,5E+03", "12.5|14|0.75|n/a|-3.10|1.5E+03"),
                              ("1.234|1.234.567,8|\u22122", "1234|1234567.8|-2"), ("1,234|2.5", "1234|2.5"),
                              ("1,234|0,5", "1.234|0.5"), ("1 234|12\u00a0500,5|1\u202f000", "1234|12500.5|1000"),
                              ("1'234.50|1\u2019000|none", "1234.50|1000|none"), ("12,34,567|1,000", "1234567|1000")):
            values, warning = self.column(cells.split("|"))
            self.assertEqual("|".join(values), wanted)
            self.assertRegex(warning, 'column "size" is read as .*numbers=text')
            self.assertEqual(self.column(cells.split("|"), numbers="text"), (cells.split("|"), ""))

    def test_without_the_rule_numbers_are_converted_only_on_request(self) -> None:
        table = b"id;text;size\nnorth;Maize;12,5\n"
        with Server() as released:
            for query, value, warning in (("", "12,5",
                                           "is stored as text, which a range filter can't compare.*numbers=comma"),
                                          ("?numbers=comma", "12.5", "is read as 12.5")):
                answer = released.ask("POST", "/v1/memories" + query, table, headers={"Content-Type": CSV}).json
                self.assertRegex(" ".join(answer["warnings"]), warning)
                self.assertEqual(released.ask("GET", "/v1/memories/north").json["tags"], {"size": value})

    def test_a_column_that_leaves_doubt_stays_as_it_is(self) -> None:
        for cells in ("1,234|14", "1.234|14", "12,5|3.5", "1,2|1,2,3", "007|1,5", "12,50 €|3 €", "$5|$1,200",
                      "660 123 456|664 555 111", "192.168.100.200", "192.168.100.200|10.100.100.100",
                      "１２|３", "7|－１２．５", "١٢|٣"):
            values, warning = self.column(cells.split("|"))
            self.assertEqual("|".join(values), cells)
            self.assertIn('column "size"', warning)
        for cells in "01067|10115", "114 55|+43 660 1234", "1.5|2.250|7", "1.2.3|1.100", "3.5.2026|a, b", "３階|東":
            self.assertEqual(self.column(cells.split("|")), (cells.split("|"), ""))
        for mark, wanted in ("comma", ["1.234", "14"]), ("point", ["1234", "14"]):
            self.assertEqual(self.column(["1,234", "14"], numbers=mark)[0], wanted)
        self.assertEqual(self.send(CSV, "text\na", numbers="dot")["error"]["param"], "numbers")

    def test_rows_whose_numbers_were_stored_as_texts_are_known_again(self) -> None:
        table = "id;text;size\n1;a;12,5\n2;b;0,75\n"
        self.load(CSV, sheet(CSV, "of another sheet"))
        self.load(CSV, table, numbers="text")  # as release 1.1.0 did
        before = self.notes()
        self.assertEqual(self.load(CSV, table), {"same": 2, "warnings": 2})
        exported = server.ask("GET", "/v1/memories?f=csv").body.decode()
        self.assertEqual(self.load(CSV, exported), {"same": 3, "warnings": 1})
        self.assertEqual(self.notes(), before)

        self.assertEqual(self.load(CSV, table, numbers="comma"), {"replaced": 2, "warnings": 2})
        self.assertEqual([(note["id"], note.get("tags")) for note in self.notes()],
                         [("1", None), (before[1]["id"], {"size": "12.5"}), ("2", {"size": "0.75"})])
        self.assertEqual(self.load(CSV, table), {"same": 2, "warnings": 1})

    def test_a_column_of_vectors(self) -> None:
        self.assertEqual(self.load(CSV, 'id,text,Model,embedding\na,x,m,"[1, -0.5]"\nb,y,T,[1 2]'),
                         {"new": 2, "warnings": 1})
        self.assertEqual([(note.get("vector"), note.get("model"), note.get("tags") or None) for note in self.notes()],
                         [([1, -0.5], "m", None), (None, None, {"Model": "T", "embedding": "[1 2]"})])
        self.assertEqual(self.load(CSV, 'text,vector\nx,"[0,0]"\ny,[null]\nz,[1e99]'), {"new": 3, "warnings": 1})

    def test_relations_belong_to_the_user_of_their_memories(self) -> None:
        def export(users: list[str], sources: list[str], relations_first: bool = False) -> str:
            return json.dumps({"results": [{"id": user, "memory": "m", "user_id": user} for user in users],
                               "relations": [{"source": source, "relationship": "likes", "target": "tea"}
                                             for source in sources]}, sort_keys=relations_first)

        joined = (export(["eve"], []) + export(["ann"], ["tom"]) + export(["bob"], ["tom"], True)
                  + export(["cy", "di"], ["cy", "kim"]))
        self.assertEqual(self.load(JSON, joined), {"new": 9, "warnings": 1})
        self.assertEqual(sorted((note["tags"]["entity"][0], note["tags"].get("user_id"))
                                for note in self.notes() if note["text"] != "m"),
                         [("cy", "cy"), ("kim", None), ("tom", "ann"), ("tom", "bob")])
        broken = export(["bob"], ["tom"], True).replace('"m"', "1")
        self.assertEqual(self.send(JSON, broken)["error"]["param"], "results[0].memory")


if __name__ == "__main__":
    unittest.main()
