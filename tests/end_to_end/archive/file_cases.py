"""file_cases.py [CLASS…] - the archiver's transfers and restores of files, with real restic and without a deployment"""
import copy
import errno
import json
import mmap
import os
import random
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import time
import unittest
from contextlib import closing, suppress
from pathlib import Path
from unittest import mock

from archiver import catalog, programs, repository, retention, snapshots, sqlite_copy
from archiver.file_restore import FileRestore
from archiver.files import Files
from archiver.moments import describe_losses
from archiver.outcome import Outcome
from archiver.place import Refusal
from archiver.releases import fetch_release, queue_release, send_releases, send_spare
from archiver.salvage import read_restic_keys, remove_abandoned_locks, remove_tree
from archiver.sqlite_copy import SqliteCopy
from archiver.upkeep import Upkeep, damage_of
from archiver.writers import claim

TOP = Path.cwd()
DAY_S = 86400
SETTINGS = {"writer": "w", "deployment_id": "d", "name": "n", "topology": "standalone", "every_s": 20,
            "keep_s": 14 * DAY_S, "has_accounts": False, "as_root": "", "layout": {"files": {}}}


def sql(path, statement):
    with closing(sqlite3.connect(path, isolation_level=None)) as database:
        return database.execute(statement).fetchall()


def content_of(path):
    if path.is_symlink():
        return os.readlink(path)
    if path.suffix == ".db":
        return sql(path, "PRAGMA integrity_check"), sql(path, "SELECT * FROM t")
    return None if path.is_dir() else (path.read_bytes(), path.stat().st_mtime_ns)


def listing():
    paths = [path for path in Path().rglob("*") if ".db-" not in path.name]
    return {str(path): (path.lstat().st_mode, content_of(path)) for path in paths}


class ArchiveCase(unittest.TestCase):
    def setUp(self):
        self.top = Path(tempfile.mkdtemp(dir=TOP))
        self.addCleanup(remove_tree, self.top)
        self.archive = shutil.copytree(TOP / "empty", self.top / "archive")
        for name in "home", "data":
            (self.top / name).mkdir()
        os.chdir(self.top / "data")

        access = {"to": str(self.archive), "passphrase": os.environ["MEMORIES_PASSPHRASE"]}
        self.repository = repository.Repository(access, self.top / "home")
        self.writer = catalog.CatalogWriter(self.repository, claim({}, SETTINGS))
        self.catalog = self.writer.catalog
        self.catalog["restic_keys"] = read_restic_keys(self.repository)
        retention.adopt_keep(self.catalog, SETTINGS)
        self.upkeep = Upkeep(self.repository, self.catalog, self.writer.write)
        self.files = Files(self.repository, SETTINGS, self.top / "home")

    def add_release(self):
        queue = self.top / "home/releases"
        queue_release(queue, {"header": {"release": 1, "layout": SETTINGS["layout"]}, "bundles": []})
        send_releases(self.repository, queue, self.catalog)
        send_spare(self.repository, queue, self.catalog)

    def transfer(self, is_fresh=False):
        """Returns a moment between this transfer and any later change. A file's times are as coarse as a tick."""
        time.sleep(0.03)
        self.files.save(self.catalog, is_fresh)
        moment = time.time()
        time.sleep(0.03)
        return moment

    def restore(self, moment=None, is_partial=False):
        """Returns the listing, and the report."""
        reader = copy.copy(self.repository)
        reader.scratch = Path(tempfile.mkdtemp(dir=self.top))
        recipe = {"files": copy.deepcopy(self.catalog["files"][-1]), "layout": SETTINGS["layout"], "moment": moment,
                  "is_last": not moment, "restic_keys": self.catalog["restic_keys"]}
        outcome = Outcome(is_partial)
        os.chdir(tempfile.mkdtemp(dir=self.top))
        try:
            FileRestore(reader, recipe, outcome).run()
            return listing(), outcome.report()
        finally:
            os.chdir(self.top / "data")

    def snapshots(self):
        return self.catalog["files"][-1]["snapshots"]

    def objects(self, pattern):
        return sorted(path for path in self.archive.glob(pattern) if path.is_file())


class History(ArchiveCase):
    def change_something(self, chance):
        def choose():
            return Path(*chance.choices(["a", "b c", "[d]*", os.fsdecode(b"\xe4\n")], k=chance.randint(1, 2)))

        path = choose()
        actions = [lambda: path.write_bytes(chance.randbytes(chance.choice([0, 9, 5000]))), path.mkdir, path.unlink,
                   lambda: path.symlink_to("/nonexistent/target"), lambda: path.rename(choose()),
                   lambda: shutil.rmtree(path), lambda: path.chmod(chance.choice([0o700, 0o755]))]
        with suppress(OSError):
            chance.choices(actions, [4, 3, 1, 1, 2, 1, 1])[0]()

    def test_each_moment_comes_back(self):
        chance = random.Random(int(os.getenv("SEED", 1)))
        databases = [sqlite3.connect(name, isolation_level=None) for name in ("wal.db", "journal.db")]
        databases[0].execute("PRAGMA journal_mode = wal")
        statements = ["INSERT INTO t VALUES (randomblob(9000))"] * 3 + [
            "DELETE FROM t WHERE rowid % 2", "VACUUM", "PRAGMA wal_checkpoint(TRUNCATE)", "PRAGMA wal_checkpoint"]
        for database in databases:
            self.addCleanup(database.close)
            database.executescript("PRAGMA synchronous = off; CREATE TABLE t (x)")

        history = []
        for number in range(24):
            for _ in range(8):
                self.change_something(chance)
                chance.choice(databases).execute(chance.choice(statements)).fetchall()
            history.append((self.transfer(is_fresh=number == 12), listing()))

        self.assertEqual([snapshot["changes"] for snapshot in self.snapshots()], [11, 11])
        for moment, expected in history[2::3]:
            self.assertEqual(self.restore(moment)[0], expected)

    def test_thinning_never_returns_a_later_database(self):
        sql("a.db", "CREATE TABLE t AS SELECT 1")
        first = self.transfer()
        expected = listing()
        sql("a.db", "INSERT INTO t VALUES (2)")
        moment = self.transfer()
        for _ in range(2):
            sql("a.db", "DELETE FROM t")
            self.transfer(is_fresh=True)

        snapshots.thin_snapshots(self.snapshots(), time.time())
        self.assertEqual(len(self.snapshots()), 2)
        found, report = self.restore(moment)
        self.assertEqual(found, expected)
        self.assertLessEqual(snapshots.seconds_of(report["files_at"]), first)

        del self.snapshots()[0]  # as the thinning of format 1 did
        self.assertRaisesRegex(Refusal, "a.db is left out|earliest files", self.restore, moment)

    def test_later_rename_is_left_out(self):
        for name in "live", "next":
            Path(name).mkdir()
            Path(name, "file").write_text(name)
        moment, expected = self.transfer(), listing()
        self.transfer()
        self.assertEqual(self.snapshots()[-1]["changes"], 0)

        os.rename("live", "old")
        os.rename("next", "live")
        self.transfer()
        self.assertEqual(self.restore(moment)[0], expected)

    def test_half_a_transaction_never_comes_back(self):
        sql("a.db", "CREATE TABLE t AS WITH s(i) AS (SELECT 1 UNION SELECT i + 1 FROM s LIMIT 500) "
                    "SELECT 0 AS n, zeroblob(3000) FROM s")
        self.transfer()
        sql("a.db", "UPDATE t SET n = 1 WHERE rowid = 1")
        self.transfer()
        expected = listing()

        script = "PRAGMA journal_mode = memory; PRAGMA cache_size = 9; BEGIN; UPDATE t SET n = 2"
        writer = ("import sqlite3, sys; db = sqlite3.connect('a.db');"
                  f"db.executescript('{script}'); print(); sys.stdin.read()")
        with subprocess.Popen([sys.executable, "-uc", writer], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as child:
            child.stdout.readline()
            self.files.databases["a.db"].mirrors[0].update()  # as a pass that the transaction has overtaken
            moment = self.transfer(is_fresh=True)
        self.assertEqual(self.restore()[0], expected)
        self.assertRaisesRegex(Refusal, "a.db is from", self.restore, moment)

    def test_crashed_transaction_is_rolled_back(self):
        sql("a.db", "CREATE TABLE t AS WITH s(i) AS (SELECT 1 UNION SELECT i + 1 FROM s LIMIT 500) "
                    "SELECT 0 AS n, zeroblob(3000) FROM s")
        expected = listing()
        script = "PRAGMA cache_size = 9; BEGIN; UPDATE t SET n = 2"
        crash = f"import os, sqlite3; db = sqlite3.connect('a.db'); db.executescript('{script}'); os._exit(0)"
        subprocess.run([sys.executable, "-c", crash], check=True)
        self.transfer()
        self.assertEqual(self.files.doubt, "")
        self.assertEqual(self.restore()[0], expected)

        sql("a.db", "UPDATE t SET n = 1 WHERE rowid = 1")
        expected = listing()
        recovered = self.transfer()
        subprocess.run([sys.executable, "-c", crash], check=True)
        self.transfer()
        self.assertEqual(self.snapshots()[-1]["changes"], 2)
        for moment in recovered, None:
            self.assertEqual(self.restore(moment)[0], expected)

    def check_slow_write(self, later_statement):
        """A write dates its file before it changes the content. So does one to a mapped page that is dirty."""
        database = sqlite3.connect("a.db", isolation_level=None)
        self.addCleanup(database.close)
        database.executescript("PRAGMA journal_mode = wal; CREATE TABLE t AS SELECT 'new'; "
                               "PRAGMA wal_checkpoint(TRUNCATE)")
        with open("a.db", "r+b") as file, mmap.mmap(file.fileno(), 0) as pages:
            pages[-3:] = b"old"
            self.transfer()
            pages[-3:] = b"new"

            database.execute(later_statement)
            self.transfer()
        self.assertEqual(self.restore()[0]["a.db"][1], ([("ok",)], [("new",)]))

    def test_slow_write_is_copied(self):
        with mock.patch.object(sqlite_copy, "SETTLED_NS", 60 * 10**9, create=True):
            self.check_slow_write("SELECT 1")

    def test_slower_write_is_copied_with_the_next_log(self):
        with mock.patch.object(sqlite_copy, "SETTLED_NS", 0, create=True):
            self.check_slow_write("CREATE TABLE other (x)")

    def test_link_with_an_impossible_target_is_replaced(self):
        Path("link").symlink_to("x" * 300)
        self.transfer()
        Path("link").unlink()
        Path("link").mkdir()
        self.transfer()
        self.assertEqual(self.restore()[0], listing())

    def test_directory_that_cant_be_listed_is_not_emptied(self):
        Path("uploads").mkdir()
        Path("uploads/photo").write_text("precious")
        self.transfer()

        def open_or_fail(path, *arguments, true_open=os.open, **options):
            if path == "uploads":
                raise OSError(errno.EIO, "Input/output error")
            return true_open(path, *arguments, **options)

        with mock.patch("os.open", open_or_fail):
            self.transfer()
        self.assertEqual(self.restore()[0], listing())

    def test_snapshots_never_share_a_short_id(self):
        take_snapshot = self.repository.snapshot
        taken = []

        def collide_once(*arguments, **options):
            summary = take_snapshot(*arguments, **options)
            taken.append(summary["snapshot_id"][:8])
            self.catalog["releases"][:] = [{"snapshot": taken[0]}]
            return summary

        with mock.patch.object(self.repository, "snapshot", collide_once):
            self.transfer()
        self.assertNotEqual(self.snapshots()[-1]["id"], taken[0])
        self.assertEqual([path.name[:8] for path in self.objects("files/snapshots/*")], taken[1:])

    def check_wrong_clock(self, error_s):
        sql("a.db", "CREATE TABLE t AS SELECT 1")
        before = self.transfer(), listing()
        self.transfer()
        true_time = time.time
        with mock.patch("time.time", lambda: true_time() + error_s):
            sql("a.db", "INSERT INTO t VALUES (2)")
            undated = self.transfer() - error_s

        sql("a.db", "INSERT INTO t VALUES (3)")
        after = self.transfer(), listing()
        sql("a.db", "DELETE FROM t")
        self.transfer()
        for moment, expected in before, after:
            self.assertEqual(self.restore(moment)[0], expected)
        self.assertRaisesRegex(Refusal, "clock was wrong", self.restore, undated)

    def test_clock_ahead(self):
        self.check_wrong_clock(DAY_S)

    def test_clock_behind(self):
        self.check_wrong_clock(-DAY_S)

    def test_shorter_keep_waits_a_day(self):
        began = time.time()
        retention.adopt_keep(self.catalog, {"keep_s": 360})
        self.assertRegex(retention.describe_shorter_keep(self.catalog)[0],
                         "deletes all restore points before .* keep: 14d ")
        for hours, is_kept in (7, True), (14, True), (21, True), (28, False):
            with mock.patch("time.time", lambda: began + hours * 3600):
                retention.advance_horizon(self.catalog, time.time())
            self.assertEqual(self.catalog["horizon"] < began - 13 * DAY_S, is_kept)

    def test_catalog_changes_its_names(self):
        with mock.patch.object(catalog, "WRITES_PER_EPOCH", 2):
            for _ in range(5):
                written = self.writer.write()
        self.assertEqual([path.name for path in self.objects("catalog/*")], ["1", "1-3-a", "1-3-b"])
        self.assertEqual(catalog.read_catalog(self.repository), written)

        catalog.CatalogWriter(self.repository, written).write()
        self.assertFalse(self.writer.is_current())


class Damage(ArchiveCase):
    def fill(self):
        self.add_release()
        Path("old").mkdir()
        Path("old/photo").write_bytes(os.urandom(300000))
        sql("a.db", "CREATE TABLE t AS SELECT 1")
        self.transfer()
        for number in range(4):
            Path(f"upload{number}").write_text("new")
            sql("a.db", f"INSERT INTO t VALUES ({number})")
            self.transfer(is_fresh=number == 1)
        self.writer.write()

    def verify(self):
        self.upkeep.files.request()
        self.upkeep.tend_files()

    def resend(self):
        self.transfer(is_fresh=True)
        self.catalog["resend"] = False
        self.verify()
        self.assertEqual(damage_of(self.catalog), [])

    def test_no_single_object_is_needed(self):
        """Whatever differs is reported, and something always comes back."""
        self.fill()
        expected = listing()
        whole = shutil.copytree(self.archive, self.top / "whole")
        for path in self.objects("**/*"):
            with self.subTest(str(path.relative_to(self.archive))):
                remove_tree(self.archive)
                shutil.copytree(whole, self.archive)
                size = path.stat().st_size
                path.unlink()
                if "data" in path.parts[-3:]:  # restic 0.14 would ask for a missing one for a minute
                    path.write_bytes(bytes(size))

                found = catalog.read_catalog(self.repository)
                fetch_release(self.repository, found, found["releases"][-1], self.top / "release")
                files, report = self.restore(is_partial=True)
                print(path.relative_to(self.archive), report["missing"])
                self.assertIn("upload2" if "0001" in path.name else "upload3", files)
                self.assertEqual(bool(report["missing"]), files != expected)

    def test_interrupted_creation_leaves_no_second_key(self):
        (self.archive / "files/config").unlink()
        with mock.patch.object(self.repository.place, "is_directory", False):
            self.repository.create_files()

        self.assertEqual(len(list(self.archive.glob("files/keys/*"))), 1)
        self.repository.restic("cat", "config")

    def test_lost_config_is_not_created_again(self):
        self.add_release()
        keys = list(self.archive.glob("files/keys/*"))
        (self.archive / "files/config").unlink()
        with mock.patch.object(self.repository.place, "is_directory", False):
            self.repository.create_files()

        self.assertEqual(list(self.archive.glob("files/keys/*")), keys)
        self.assertFalse((self.archive / "files/config").exists())

    def test_lost_change_set_is_named(self):
        self.fill()
        self.objects(f"changes/{self.snapshots()[-1]['id']}/*")[0].write_text("garbage")
        self.assertRaisesRegex(Refusal, "a.db lacks .*; upload2 lacks .*--partial", self.restore)
        files, _ = self.restore(is_partial=True)
        self.assertEqual(files["a.db"][1], ([("ok",)], [(1,), (0,), (1,)]))

        self.verify()
        self.assertIn("some changes of files", damage_of(self.catalog)[0])
        self.resend()
        self.assertEqual(self.restore()[0], listing())
        self.assertEqual(len(describe_losses(self.catalog)), 1)

    def test_unread_file_is_named(self):
        Path("open").touch()
        Path("closed & old").touch(mode=0)
        wrapper = self.top / "restic"
        limit = "" if os.getuid() else "setpriv --bounding-set=-dac_override,-dac_read_search"
        wrapper.write_text(f'#!/bin/sh\nexec {limit} {shutil.which("restic")} "$@"\n')
        wrapper.chmod(0o700)
        with mock.patch.dict(os.environ, PATH=f"{self.top}:{os.environ['PATH']}"):
            self.transfer()

        self.assertIn("restic can't read", self.files.doubt)
        self.assertRaisesRegex(Refusal, ": closed & old could not be read", self.restore)
        self.assertEqual(list(self.restore(is_partial=True)[0]), ["open"])

    def test_database_without_a_copy_is_named(self):
        sql("a.db", "CREATE TABLE t AS SELECT 1")
        self.transfer()
        sql("b.db", "CREATE TABLE t AS SELECT 1")
        with mock.patch("shutil.disk_usage", lambda _: (1 << 40, 1 << 40, 0)):
            moment = self.transfer()
        self.transfer()

        self.assertRaisesRegex(Refusal, ": b.db .* may be damaged. ", self.restore, moment)
        self.assertEqual(self.restore(moment, is_partial=True)[0], listing())
        self.assertEqual(self.restore()[0], listing())

    def photo_pack(self):
        return max(self.objects("files/data/*/*"), key=lambda path: path.stat().st_size)

    def test_rotten_pack_is_sent_again(self):
        self.add_release()
        Path("photo").write_bytes(os.urandom(300000))
        moment = self.transfer()
        self.transfer(is_fresh=True)
        self.photo_pack().chmod(0o600)
        with open(self.photo_pack(), "r+b") as pack:
            pack.write(b"rotten")

        self.catalog["horizon"] = time.time()
        self.verify()
        self.assertIn("the archive has lost photo", damage_of(self.catalog)[0])
        self.assertEqual(len(self.snapshots()), 2, "nothing expires meanwhile")

        self.catalog["horizon"] = 0
        self.resend()
        self.assertEqual(self.restore(moment)[0], listing())

    def test_rotten_listing_costs_only_its_directory(self):
        """restic has no cached copy of the listing, and the pack is not in this turn's share."""
        self.add_release()
        Path("old").mkdir()
        Path("old/photo").write_text("precious")
        earlier_packs = set(self.top.glob("home/cache/*/data/*/*"))
        self.transfer()
        [cached] = set(self.top.glob("home/cache/*/data/*/*")) - earlier_packs
        Path("new").touch()
        sql("a.db", "CREATE TABLE t AS SELECT 1")
        self.transfer(is_fresh=True)

        [pack] = self.objects(f"files/data/*/{cached.name}")
        pack.chmod(0o600)
        pack.write_bytes(bytes(pack.stat().st_size))
        files, report = self.restore(is_partial=True)
        self.assertIn("new", files)
        self.assertEqual(report["missing"], ["old is lost"])

        remove_tree(self.top / "home/cache")
        self.upkeep.tend_files()
        self.transfer(is_fresh=True)
        self.assertEqual(self.restore()[0], listing())

    def test_permanent_loss_is_reported_until_it_expires(self):
        self.fill()
        moment = self.transfer()
        Path("old/photo").unlink()
        self.photo_pack().unlink()
        self.verify()
        self.resend()
        self.verify()
        self.assertEqual(damage_of(self.catalog), [])
        self.assertIn("lacks photo", describe_losses(self.catalog)[-1])
        files, report = self.restore(moment, is_partial=True)
        self.assertEqual((files, report["missing"]), (listing(), ["old/photo is lost"]))

        self.catalog["horizon"] = time.time()
        for _ in range(2):
            self.verify()
        self.assertEqual(damage_of(self.catalog) + describe_losses(self.catalog) + self.objects("changes/*/*"), [])
        self.repository.restic("check")


class Bounds(ArchiveCase):
    def test_cache(self):
        for number in range(2000):
            Path(os.urandom(40).hex()).touch()
        with mock.patch.object(repository, "CACHE_BYTES_MAX", 250000):
            for number in range(5):
                Path(str(number)).touch()
                self.transfer(is_fresh=True)
        sizes = [path.stat().st_size for path in self.top.glob("home/cache/*/*/*/*")]
        self.assertTrue(50000 < sum(sizes) <= 250000, sizes)

    def test_databases_do_not_lengthen_the_command(self):
        """Their paths exceed the 2 MiB that Linux allows for arguments."""
        directory = Path(*["d" * 250] * 12)
        directory.mkdir(parents=True)
        sql("a.db", "CREATE TABLE t AS SELECT 1")
        for number in range(200):
            shutil.copy("a.db", directory / str(number))

        self.transfer()
        self.assertEqual((len(self.files.databases), self.files.doubt), (201, ""))

    def test_only_the_copies_of_databases_are_sent(self):
        """restic expands variables in a file of patterns, and trims its lines."""
        names = ["a", "$PATH", "${PATH}$$", "b ", "c\nd", "e\u00a0", "[f]*\\", "\u00e4", os.fsdecode(b"\xe4")]
        for name in names:
            sql(name, "CREATE TABLE t AS SELECT 1")
        for name in "b", "c", "e":
            Path(name).touch()

        self.transfer()
        nodes = map(json.loads, self.repository.restic("ls", self.snapshots()[-1]["id"]).splitlines())
        sent = [node["name"] for node in nodes if node.get("path", "").startswith(f"{Path.cwd()}/")]
        self.assertEqual((sent, len(self.files.databases)), (["b", "c", "e"], len(names)))

    def test_stalled_run_is_ended(self):
        reading, writing = os.pipe()
        with mock.patch.object(programs, "STALL_S", 3), open(reading) as silent, open(writing, "w"):
            self.assertRaisesRegex(programs.ProgramFailure, "no progress", self.repository.snapshot, "--stdin",
                                   stdin=silent)

    def test_only_abandoned_locks_are_removed(self):
        variables = self.repository.variables(RESTIC_PASSWORD=self.repository.passphrase)
        with subprocess.Popen(["restic", "-q", "--no-cache", "backup", "--stdin"], env=variables,
                              stdin=subprocess.PIPE) as operator:
            while not self.objects("files/locks/" + "?" * 64):
                time.sleep(0.05)
            remove_abandoned_locks(self.repository, [os.uname().nodename])
            self.assertTrue(self.objects("files/locks/*"))
            operator.kill()
        remove_abandoned_locks(self.repository, [os.uname().nodename])
        self.assertFalse(self.objects("files/locks/*"))

    def test_busy_database_is_copied_whole(self):
        """Each transaction changes all pages. The writer ends at its first error."""
        writer = ("import sqlite3, sys, time\nbusy = sqlite3.connect(sys.argv[1], isolation_level=None)\n"
                  "while True: busy.execute('UPDATE t SET n = n + 1'); time.sleep(0.01)")
        for mode in "wal", "delete":
            name = f"{mode}.db"
            sql(name, f"PRAGMA journal_mode = {mode}")
            sql(name, "CREATE TABLE t AS WITH s(i) AS (SELECT 1 UNION SELECT i + 1 FROM s LIMIT 1500) "
                      "SELECT 0 AS n, randomblob(2000) FROM s")
            database = SqliteCopy(name, self.top / mode / name, False)
            process = subprocess.Popen([sys.executable, "-c", writer, name])
            self.addCleanup(process.kill)
            seen = set()
            while len(seen) < 20:
                database.update()
                self.assertIsNone(process.poll())
                if database.is_consistent:
                    checked = shutil.copytree(self.top / mode, self.top / "checked")
                    [(count, lowest, highest)] = sql(checked / name, "SELECT count(*), min(n), max(n) FROM t")
                    self.assertEqual((count, lowest), (1500, highest))
                    seen.add(lowest)
                    shutil.rmtree(checked)
            process.kill()
            process.wait()


sys.argv[0] = os.environ["ARCHIVER"]  # which the archiver starts as its child
unittest.main()
