"""database_cases.py [CLASS…] - the archiver with real PostgreSQL and pgBackRest, and without a deployment"""
import copy
import json
import os
import shutil
import subprocess
import tempfile
import time
import unittest
from math import inf
from pathlib import Path
from unittest import mock

from archiver import catalog, retention
from archiver.base_backups import due_backup, take_base_backup
from archiver.database_restore import DatabaseRestore
from archiver.moments import describe_losses
from archiver.outcome import Outcome
from archiver.place import Refusal
from archiver.repository import Repository
from archiver.service import Archiver
from archiver.shipper import Shipper
from archiver.upkeep import Upkeep
from archiver.verify_database import database_damage, verify_database
from archiver.wal import SEGMENT_BYTES, lsn_of, segment_name, segment_number
from archiver.writers import claim
from postgresql.server import Failure, Server

TOP = Path.cwd()
SETTINGS = {"writer": "w", "deployment_id": "d", "name": "n", "topology": "standalone", "every_s": 20, "keep_s": 86400}
NOISE = "(SELECT string_agg(sha256(random()::text::bytea), '') FROM generate_series(1, 30000))"


def setUpModule():
    Server(TOP / "template", 5432, "", {}).run("initdb", "-Upostgres", "-Atrust", "--data-checksums", "-N", "template")


def overwrite(path, offset):
    with open(path, "r+b") as file:
        file.seek(offset)
        file.write(b"rotten")


class DatabaseCase(unittest.TestCase):
    """It begins with a base backup of an empty table."""

    def setUp(self):
        self.top = Path(tempfile.mkdtemp(dir=TOP))
        self.addCleanup(shutil.rmtree, self.top)
        (self.top / "home").mkdir()
        self.archive = self.top / "archive"
        self.repository = Repository({"to": str(self.archive), "passphrase": "words"}, self.top / "home")
        self.writer = catalog.CatalogWriter(self.repository, claim({}, SETTINGS))
        self.catalog = self.writer.catalog
        retention.adopt_keep(self.catalog, SETTINGS)
        self.upkeep = Upkeep(self.repository, self.catalog, self.writer.write)

        self.server = Server(shutil.copytree(TOP / "template", self.top / "data"), 5432, str(self.top), {})
        self.start()
        self.addCleanup(self.stop)
        self.server.query("CREATE TABLE public.t (number int, noise bytea)")
        self.back_up()

    def start(self, *options):
        command = ["setpriv", "--pdeathsig=QUIT", "postgres", "-D", self.server.data, "-h", "", "-k", self.top, "-F",
                   "--wal_keep_size=1GB", "--log_min_messages=fatal", *options]
        self.process = subprocess.Popen(command, env=self.server.variables())
        while not self.server.answers():
            self.assertIsNone(self.process.poll())
            time.sleep(0.05)
        self.shipper = Shipper(self.repository, self.server, self.catalog)

    def stop(self):
        self.process.terminate()
        self.process.wait()

    def transfer(self):
        """Returns a moment that the archive has, after all previous commits."""
        moment = time.time()
        self.shipper.set_mark()
        self.shipper.send(inf)
        return moment

    def back_up(self):
        self.transfer()
        take_base_backup(self.shipper, "full")
        self.transfer()

    def insert(self, number, noise="NULL"):
        self.server.query(f"INSERT INTO public.t VALUES ({number}, {noise})")

    def end_segment(self):
        return self.server.query("SELECT pg_walfile_name(pg_switch_wal())")

    def stored(self, pattern):
        """The first object of that name."""
        return min(self.archive.rglob(pattern))

    def verify(self):
        self.upkeep.database.request()
        self.upkeep.tend_database(self.shipper, True)

    def restore(self, moment, is_partial=False):
        """Returns the numbers in the table, and what is missing."""
        os.chdir(tempfile.mkdtemp(dir=self.top))
        self.addCleanup(os.chdir, TOP)
        outcome = Outcome(is_partial)
        recipe = {"log": copy.deepcopy(self.shipper.log), "moment": moment, "is_last": False,
                  "layout": {"database": {"directory": "data"}}}
        DatabaseRestore(self.repository, recipe, outcome).run()

        with Server(Path("data"), 5432, "", {}).running_alone("-F") as restored:
            return restored.query("SELECT number FROM public.t ORDER BY 1").split(), outcome.missing


class Restores(DatabaseCase):
    def test_rotten_segment_hides_no_commit(self):
        """zstd stores the noise as it is, so pgBackRest returns the segment without an error."""
        self.insert(1)
        self.insert(2, NOISE)
        moment = time.time()
        segment = self.end_segment()
        self.insert(3)
        self.transfer()
        self.assertEqual(self.restore(moment), (["1", "2"], []))

        overwrite(self.stored(f"{segment}-*.zst"), 500_000)
        self.assertRaisesRegex(Refusal, "the database's write-ahead log is missing", self.restore, moment)

    def test_first_gap_is_named(self):
        segments = []
        for number in range(4):
            self.insert(number)
            moment = time.time()
            segments.append(self.end_segment())
            self.transfer()
        for segment in segments[1:]:
            self.stored(f"{segment}-*.zst").unlink()
        shutil.rmtree(self.archive / "pieces")

        numbers, missing = self.restore(moment, is_partial=True)
        self.assertEqual(numbers, ["0"])
        self.assertIn(f"missing at {lsn_of(segment_number(segments[1]) * SEGMENT_BYTES)},", missing[0])

    def test_pieces_stand_in_for_a_lost_segment(self):
        self.insert(1)
        first = self.transfer()
        self.insert(2)
        self.transfer()
        self.insert(3)
        segment = self.end_segment()
        self.insert(4)
        last = self.transfer()
        self.stored(f"{segment}-*.zst").unlink()

        self.assertRaisesRegex(Refusal, "the database's write-ahead log is missing", self.restore, last)
        self.assertEqual(self.restore(last, is_partial=True)[0], ["1", "2"])
        self.assertEqual(self.restore(first), (["1"], []))

        self.stored(f"{segment}-000000-*").unlink()
        self.assertEqual(self.restore(last, is_partial=True)[0], [])

    def test_prepared_transactions_begin_after_base_backup(self):
        self.stop()
        self.start("--max_prepared_transactions=2")
        self.server.query("BEGIN; INSERT INTO public.t VALUES (1); PREPARE TRANSACTION 'a'; COMMIT PREPARED 'a'")
        self.assertEqual(self.restore(self.transfer()), (["1"], []))


class Verification(DatabaseCase):
    def test_lost_manifest_costs_no_moment(self):
        """pgBackRest's next backup would overwrite the backup."""
        self.insert(1)
        moment = self.transfer()
        self.stored("backup.manifest").unlink()
        self.back_up()

        self.verify()
        self.assertEqual(describe_losses(self.catalog), [])
        self.assertEqual(self.restore(moment), (["1"], []))

    def test_backup_that_is_brought_back_can_be_restored(self):
        self.insert(1)
        moment = self.transfer()
        folder = self.stored("*F")
        folder.rename(self.top / "away")
        self.back_up()
        self.verify()
        self.assertIn("a base backup", describe_losses(self.catalog)[0])

        (self.top / "away").rename(folder)
        self.verify()
        self.assertEqual(describe_losses(self.catalog), [])
        self.assertEqual(self.restore(moment), (["1"], []))

    def test_rotten_info_file_is_replaced_by_its_twin(self):
        self.insert(1)
        moment = self.transfer()
        for names in ("archive.info", "backup.info.copy"), ("archive.info.copy", "backup.info"):
            for name in names:
                overwrite(self.stored(name), 100)
            self.verify()

        self.assertEqual((database_damage(self.catalog), describe_losses(self.catalog)), ("", []))
        self.assertEqual(self.restore(moment), (["1"], []))

    def test_rotten_info_files_end_the_log(self):
        """They have the key to it."""
        for kind, offset in ("archive", 100), ("backup", 0):
            for path in self.archive.glob(f"database/{self.shipper.log['id']}/*/db/{kind}.info*"):
                overwrite(path, offset)
            verify_database(self.repository, self.catalog, reads_content=False)
            self.assertIn("a part of the database is missing", database_damage(self.catalog))
            self.assertFalse(self.shipper.is_current())

            self.shipper = Shipper(self.repository, self.server, self.catalog)
            self.back_up()
            self.verify()
            self.assertEqual(database_damage(self.catalog), "")

        self.insert(1)
        self.assertEqual(self.restore(self.transfer()), (["1"], []))

    def test_rotten_first_segment_does_not_end_verification(self):
        """pgBackRest's verify gives up if it can't read the header of that one."""
        overwrite(self.stored("0000*.zst"), 20)
        self.stored(f"{segment_name({1: 0}, self.shipper.sent)}-*.zst").unlink()
        self.verify()
        self.assertIn("a part of the database's write-ahead log", describe_losses(self.catalog)[0])
        self.assertFalse(self.shipper.is_current())

        self.shipper = Shipper(self.repository, self.server, self.catalog)
        self.assertEqual(due_backup(self.shipper, SETTINGS["keep_s"], False), "full")
        self.back_up()
        self.catalog["horizon"] = time.time()
        self.verify()
        self.assertEqual((database_damage(self.catalog), self.catalog["logs"]), ("", [self.shipper.log]))


class Failover(unittest.TestCase):
    def test_previous_primary_keeps_what_its_successor_wrote(self):
        """Its claim was not written, so the successor has the same epoch."""
        home = Path(tempfile.mkdtemp(dir=TOP))
        (home / "standby.signal").touch()
        (home / "settings.json").write_text(json.dumps(SETTINGS | {
            "access": {"to": f"{home}/archive", "passphrase": "words"},
            "layout": {"database": {"directory": str(home), "port": 5432}}}))
        Archiver(home).hold_catalog()

        previous = Archiver(home)
        with mock.patch.object(previous.repository.place, "put", side_effect=Failure("it is full")):
            self.assertRaises(Failure, previous.hold_catalog)
        with mock.patch.object(previous, "report", lambda: setattr(previous, "stops_since", 1)):
            previous.run()

        successor, _ = Archiver(home).hold_catalog()
        successor.catalog["logs"].append({"id": "new"})
        successor.write()
        self.assertEqual(previous.hold_catalog()[0].catalog["logs"], [{"id": "new"}])


unittest.main(verbosity=2, warnings="ignore")
