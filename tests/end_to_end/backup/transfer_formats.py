"""memories-transfer on the data of backups, as GNU tar and the server write them."""
import json
import os
import random
import sqlite3
import stat
import subprocess
import tarfile
import tempfile
import unittest
from contextlib import closing
from pathlib import Path
from typing import Any

from harness import Server

PROGRAM = os.environ["MEMORIES_LIBEXEC_DIR"] + "/memories-transfer"
FIRST_ID, RECIPE_USER = 2001000000, 65532
LONG = "uploads/" + "ü" * 120


def keep(*further: str) -> str:
    return "--keep=" + json.dumps(["uploads", "holes", "hard", "soft", *further])


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.data = self.home / "data"
        self.data.mkdir()

    def pack(self, *options: str) -> Path:
        subprocess.run(["tar", "-cf", self.home / "standalone", "--sparse", "--numeric-owner", "--acls", "--xattrs",
                        *options, "-C", self.data, "."], check=True)
        return self.home / "standalone"

    def run_program(self, source: Path, to: str, *options: str) -> tuple[int, str, Path]:
        """A file has the name of its topology."""
        scratch = Path(tempfile.mkdtemp(dir=self.home))
        with open(scratch / to, "wb") as output:
            done = subprocess.run([PROGRAM, "--file", source, "--from", source.name, "--to", to, "--scratch", scratch,
                                   *options], stdout=output, stderr=subprocess.PIPE, text=True)
        return done.returncode, done.stderr, scratch / to

    def convert(self, source: Path, to: str, *options: str) -> tuple[Path, Any]:
        code, errors, result = self.run_program(source, to, *options)
        self.assertEqual((code, errors), (0, ""))
        return result, json.loads(result.with_name("report.json").read_text())

    def check_damage(self, source: Path, to: str, *options: str) -> None:
        """It refuses a cut file, and crashes on no other."""
        whole, chance = source.read_bytes(), random.Random(1)
        source.write_bytes(whole[:len(whole) // 4])
        self.assertEqual(self.run_program(source, to, *options)[0], 1)

        used = [at for at, byte in enumerate(whole) if byte]
        for _ in range(40):
            damaged = bytearray(whole)
            for at in chance.sample(used, 3):
                damaged[at] = chance.choice(b"09 \n\0\xff")
            source.write_bytes(damaged)
            code, errors, _ = self.run_program(source, to, *options)
            self.assertTrue(code in (0, 1) and "Sanitizer" not in errors, errors)


class Files(Case):
    WANTED = "--files", "--data-directory", "--volume=media", keep()

    def setUp(self) -> None:
        super().setUp()
        for name in [f".kept/{LONG}", "own", ".volumes/media/film", ".volumes/other/x", ".volumes/.db/var/x",
                     ".memories-released", ".database/PG_VERSION", ".redis/dump.rdb"]:
            (self.data / name).parent.mkdir(parents=True, exist_ok=True)
            (self.data / name).write_text(name)
        with open(self.data / ".kept/holes", "wb") as file:
            for at in 1 << 16, 1 << 18:
                file.seek(at)
                file.write(b"data")
            file.truncate(1 << 19)
        os.link(self.data / ".kept" / LONG, self.data / ".kept/hard")
        os.symlink("./" + LONG + "/", self.data / ".kept/soft")
        os.chmod(self.data / "own", 0o604)

    def survey(self, *options: str) -> Any:
        source = self.home / "list"
        with open(source, "wb") as file:
            subprocess.run(["find", self.data, "-type", "f", "-links", "+1", "-printf", r"h %s %P\0%i\0", "-o",
                            "!", "-type", "d", "-printf", r"%y %s %P\0%l\0"], stdout=file, check=True)
        subprocess.run([PROGRAM, "--file", source, "--list", "--from=standalone", "--scratch", self.home, *self.WANTED,
                        *options], check=True)
        return json.loads((self.home / "report.json").read_text())

    def further_losses(self, names: list[str], *options: str) -> dict[str, int]:
        """Of these new files, beside those that all tests have. A list and an archive have to agree."""
        usual = self.convert(self.pack(), "swarmed", *self.WANTED)[1]["left_out"]
        for name in names:
            name, _, target = name.partition(" -> ")
            (self.data / name).parent.mkdir(parents=True, exist_ok=True)
            if target:
                (self.data / name).symlink_to(target)
            else:
                (self.data / name).write_text(name)

        self.result, report = self.convert(self.pack(), "swarmed", *self.WANTED, *options)
        self.assertEqual(self.survey(*options)["left_out"], report["left_out"])
        self.assertEqual(self.convert(self.result, "swarmed", *self.WANTED, *options)[1]["digest"], report["digest"])
        return {kind: count for kind, count in report["left_out"].items() if kind not in usual}

    def arrived(self) -> list[str]:
        with tarfile.open(self.result) as archive:
            return [name.removeprefix("manager-1/") for name in archive.getnames()]

    def test_files_that_keep_lacks(self) -> None:
        names = ".kept/a.db", ".kept/a.db-wal", ".kept/uploads-old/x", ".kept/app/store/x", ".kept/srv/up/x"
        self.assertEqual(self.further_losses([*names], keep("a.db", "store", "a/../up")),
                         {"paths to the files in %d/.kept/uploads-old": 1, "paths to the files in %d/.kept/app": 1})
        self.assertIn("memories-workload/.kept/app/store/x", self.arrived())
        self.assertEqual(self.further_losses([".npm/_logs/a"], "--only-kept")["paths to the files in %d"], 1)

    def test_directories_become_volumes(self) -> None:
        options = ["--volume=rows", "--move=rows:.kept/var/rows", "--volume=deep", "--move=deep:.kept/var/rows/deep",
                   "--volume=db", "--move=db:.volumes/.db/var"]
        names = ".kept/var/rows/a", ".kept/var/rows/deep/b", ".kept/var/rows2/c", ".volumes/rows/earlier"
        self.assertEqual(self.further_losses([*names], *options),
                         {"paths to the files in %d/.kept/var": 1,
                          "files in the volume rows that no service mounts": 1})
        self.assertEqual(self.arrived()[-6:], ["rows", "rows/a", "deep", "deep/b", "db", "db/x"])

    def test_links_that_would_dangle(self) -> None:
        names = "a -> /old/data/own", "b -> /old/code/x", "c -> /usr/bin/sh", ".volumes/media/d -> /run/socket"
        kind = "targets of absolute links"
        self.assertEqual(self.further_losses([*names], "--previous-data=/old/data"), {kind: 2})
        self.assertEqual(self.survey("--previous-data=/old/data", "--in-container")["left_out"][kind], 1)

    def test_special_files(self) -> None:
        os.mknod(self.data / "socket", stat.S_IFSOCK)
        self.assertEqual(self.survey()["left_out"]["sockets and devices"], 1)

        source = self.pack()
        subprocess.run(["tar", "-rf", source, "--format=pax", "-C", "/dev", "./null"], check=True)
        self.result, report = self.convert(source, "swarmed", *self.WANTED)
        self.assertEqual(report["left_out"]["sockets and devices"], 1)
        self.assertNotIn("memories-workload/null", self.arrived())

    def test_there_and_back(self) -> None:
        swarmed, there = self.convert(self.pack(), "swarmed", *self.WANTED)
        self.assertEqual(there["files"], 6)
        self.assertEqual(there["left_out"], {"files in the volume other": 1,
                                             "files in the VOLUMEs of the image of service db": 1,
                                             "files of workload.database in %d/.database": 1,
                                             "files of workload.cache in %d/.redis": 1})
        with tarfile.open(swarmed) as archive:
            self.assertEqual(archive.getnames()[0], "manager-1/memories-workload")
            self.assertEqual(archive.getnames()[-2:], ["manager-1/media", "manager-1/media/film"])
            self.assertFalse(any(member.issparse() for member in archive))

        standalone, back = self.convert(swarmed, "standalone", *self.WANTED)
        self.assertEqual(back, {key: there[key] for key in ("files", "bytes", "digest")})
        restored = self.home / "restored"
        restored.mkdir()
        subprocess.run(["tar", "-xpf", standalone, "--no-same-owner", "-C", restored], check=True)
        self.assertEqual(sorted(os.listdir(restored)), [".kept", ".volumes", "own"])
        for name in ".kept", "own", ".volumes/media":
            subprocess.run(["diff", "-r", "--no-dereference", self.data / name, restored / name], check=True)
        self.assertEqual((restored / ".kept/hard").stat().st_nlink, 2)
        for field in "st_mode", "st_mtime_ns":
            self.assertEqual(getattr((restored / "own").stat(), field), getattr((self.data / "own").stat(), field))

    def test_a_name_like_the_nodes_own(self) -> None:
        (self.data / ".database.sqlite").write_text("rows")
        swarmed, _ = self.convert(self.pack(), "swarmed", *self.WANTED)
        with tarfile.open(swarmed) as archive:
            self.assertIn("manager-1/memories-workload/.database.sqlite", archive.getnames())

    def test_owners(self) -> None:
        def owner(path: Path, name: str) -> int:
            with tarfile.open(path) as archive:
                return archive.getmember(name).uid

        swarmed, _ = self.convert(self.pack("--owner=998"), "swarmed", *self.WANTED)
        self.assertEqual(owner(swarmed, "manager-1/memories-workload/own"), RECIPE_USER)

        swarmed, _ = self.convert(self.pack(f"--owner={FIRST_ID + 33}"), "swarmed", *self.WANTED)
        self.assertEqual(owner(swarmed, "manager-1/memories-workload/.kept/holes"), 33)
        for options, of_kept in ((), 33), (("--in-container",), FIRST_ID + 33):
            standalone, _ = self.convert(swarmed, "standalone", *self.WANTED, *options)
            self.assertEqual(owner(standalone, "./.kept/holes"), of_kept)
            self.assertEqual(owner(standalone, "./.volumes/media/film"), FIRST_ID + 33)

    def test_an_image_can_write(self) -> None:
        def root(*options: str) -> tuple[int, int]:
            with tarfile.open(self.convert(source, "swarmed", *self.WANTED, *options)[0]) as archive:
                return archive.getmembers()[0].uid, archive.getmembers()[0].mode

        self.data.chmod(0o750)
        source = self.pack()
        self.assertEqual((root(), root("--in-container")), ((RECIPE_USER, 0o750), (RECIPE_USER, 0o777)))

        (self.data / "upload").touch()
        subprocess.run(["tar", "-rf", source, "--format=pax", f"--owner={FIRST_ID + 33}", "-C", self.data, "./upload"],
                       check=True)
        self.assertEqual(root("--in-container"), (33, 0o750))

    def test_files_without_a_place_are_counted(self) -> None:
        _, report = self.convert(self.pack(), "swarmed", "--files")
        self.assertEqual((report["files"], report["left_out"]["files in %d and the kept paths"]), (0, 5))

    def test_a_list_has_the_same_losses(self) -> None:
        source = self.pack()
        expected = self.convert(source, "swarmed", *self.WANTED)[1]["left_out"]
        report = self.survey()
        self.assertEqual((report["left_out"], report["files"]), (expected, 11))

    def test_a_link_between_volumes_is_refused(self) -> None:
        os.link(self.data / "own", self.data / ".volumes/media/same")
        self.assertIn("is a hard link", self.run_program(self.pack(), "swarmed", *self.WANTED)[1])
        with self.assertRaises(subprocess.CalledProcessError):
            self.survey()

    def test_damage(self) -> None:
        self.check_damage(self.pack(), "swarmed", *self.WANTED)


class Notes(Case):
    def export(self, data: Path) -> bytes:
        with Server(data=str(data)) as server:
            return bytes(server.ask("GET", "/v1/memories?f=jsonl&space=*").body)

    def unpack(self, standalone: Path) -> Path:
        subprocess.run(["tar", "-xf", standalone, "-C", standalone.parent], check=True)
        return standalone.parent

    def fill(self, count: int) -> None:
        """The last notes are only in SQLite's log, as after a kill."""
        notes = ({"space": f"s{number % 1100}", "id": f"n{number}", "text": "Hail " * (number % 900 + 1),
                  "vector": [number, 1]} for number in range(count))
        with Server(data=str(self.data)) as server:
            answer = server.ask("POST", "/v1/memories?space=*", "\n".join(map(json.dumps, notes)).encode(),
                                headers={"Content-Type": "application/x-ndjson"})
            self.assertEqual(answer.json["new"], count)
            server.ask("DELETE", "/v1/memories/n0?space=s0")
            server.kill()
        (self.data / "notes/reserve").unlink()

    def test_through_all_topologies(self) -> None:
        self.fill(2500)
        path, reports = self.pack(), []
        for to in "consensus", "swarmed", "consensus", "standalone":
            path, report = self.convert(path, to)
            reports.append(report)

        self.assertEqual({(each["notes"], each["spaces"], each["digest"]) for each in reports},
                         {(2499, 1100, reports[0]["digest"])})
        self.assertGreater(reports[-1]["revision"], reports[0]["revision"])
        self.assertEqual(self.export(self.unpack(path)), self.export(self.data))

    def test_embeddings_stay(self) -> None:
        def embeddings(path: Path) -> list[Any]:
            with closing(sqlite3.connect(path)) as store:
                return store.execute("SELECT id, embedding.revision, name, floats FROM embedding"
                                     " JOIN note USING (number) JOIN vector USING (number)"
                                     " JOIN model ON model.number = embedding.model").fetchall()

        with Server(data=str(self.data)) as server:
            server.ask("PUT", "/v1/memories/a", {"text": "Hail"})
        with closing(sqlite3.connect(self.data / "notes/notes.db")) as store:
            store.executescript("INSERT INTO model VALUES(1, 'small', 1, 0); UPDATE state SET revision = 2;"
                                "INSERT INTO embedding SELECT number, 2, 0, 1 FROM note;"
                                "INSERT INTO vector SELECT number, x'0000803f' FROM note")

        standalone, _ = self.convert(self.convert(self.pack(), "consensus")[0], "standalone")
        self.assertEqual(embeddings(self.unpack(standalone) / "notes.snapshot/notes.db"),
                         [("a", 2, "small", b"\0\0\x80?")])

    def test_a_store_of_format_1(self) -> None:
        (self.data / "notes.snapshot").mkdir()
        with closing(sqlite3.connect(self.data / "notes.snapshot/notes.db")) as store:
            store.executescript(Path(os.environ["srcdir"], "tests/data/notes-format-1.sql").read_text())

        standalone, report = self.convert(self.convert(self.pack(), "consensus")[0], "standalone")
        self.assertGreater(report["notes"], 0)
        self.assertEqual(self.export(self.unpack(standalone)), self.export(self.data))

    def test_other_files_are_named(self) -> None:
        self.fill(5)
        for name in "export.jsonl", "notes/copy.sql", "notes.aside-1/notes.db", ".memories-released":
            (self.data / name).parent.mkdir(exist_ok=True)
            (self.data / name).write_text(name)
        self.assertEqual(self.convert(self.pack(), "swarmed")[1]["left_out"],
                         {"other files in the server's data directory": 2,
                          "files of stores that the server has set aside": 1})

    def test_a_swarm_with_a_server_and_a_workload(self) -> None:
        self.fill(5)
        swarmed, _ = self.convert(self.pack(), "swarmed")
        with tarfile.open(swarmed, "a") as archive:
            for name in "manager-1/memories-workload/.kept/upload", "worker-2/queue/job", "stray":
                archive.addfile(tarfile.TarInfo(name))

        others = {"files in the volume queue": 1, "files outside of the volumes": 1}
        _, report = self.convert(swarmed, "standalone")
        self.assertEqual((report["notes"], report["left_out"]), (4, {"files in %d and the kept paths": 1, **others}))
        _, report = self.convert(swarmed, "standalone", "--files", "--data-directory", keep("upload"))
        self.assertEqual((report["files"], report["left_out"]),
                         (1, {"files with the notes of the Memories Server": 1, **others}))

    def test_no_store(self) -> None:
        _, report = self.convert(self.convert(self.pack(), "consensus")[0], "swarmed")
        self.assertEqual(report["notes"], 0)

    def test_a_damaged_store_is_refused(self) -> None:
        self.fill(5)
        self.export(self.data)
        with open(self.data / "notes/notes.db", "r+b") as file:
            file.seek(-8192, os.SEEK_END)
            file.write(b"\xff" * 8192)
        self.assertEqual(self.run_program(self.pack(), "consensus")[0], 1)

    def test_a_damaged_snapshot(self) -> None:
        self.fill(5)
        self.check_damage(self.convert(self.pack(), "consensus")[0], "standalone")


if __name__ == "__main__":
    unittest.main()
