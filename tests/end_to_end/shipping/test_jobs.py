"""Jobs and one-off commands on a node (docs/operating/application/jobs.md); test_receiver.py runs this."""
import json
import os
import pwd
import signal
import subprocess
import sys
import time
import unittest
from datetime import datetime
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

from receiver_node import PYTHON, Bundle, Node, has_ended, wait_until

with mock.patch.object(sys, "path", [str(Path(__file__).parents[3] / "node"), *sys.path]):
    from updater import cron, layout, node, programs, settings, timetable

WAITS = 'echo $$ >>"$DATA/runs"; until [ -e "$DATA/go" ]; do sleep 0.1; done; cat version'


def schedule(**more):
    return {"minutes": [30], "hours": [2], "days": [*range(1, 32)], "months": [*range(1, 13)], "weekdays": [*range(7)],
            "either_day": False, "is_fixed": True, "time_zone": "UTC", **more}


def job(script="", **more):
    return {"name": "clean", "command": ["sh", "-c", script], "timeout_s": 600, "catch_up_s": 3600, "paused": False,
            "schedule": schedule(days=[29], months=[2]), **more}


def utc(text):
    return datetime.fromisoformat(text + "+00:00").timestamp()


class Times(unittest.TestCase):
    def follow(self, plan, *moments):
        """Each of these times of UTC is the next one after that before it."""
        if plan["time_zone"] != "UTC" and not Path("/usr/share/zoneinfo", plan["time_zone"]).exists():
            self.skipTest("there is no tzdata")
        for before, moment in zip(moments, moments[1:]):
            self.assertEqual(cron.next_moment(cron.Schedule(**plan), utc(before)), utc(moment), moment)

    def starts(self, plan, *moments):
        """Whether the job starts when the clock shows these times, after the first."""
        rows, planned = {}, settings.Job(**{**plan, "schedule": cron.Schedule(**plan["schedule"])})
        with mock.patch.object(timetable, "log_for_job"):
            return [timetable.settle(rows, planned, utc("2024-05-" + moment), True) for moment in moments][1:]

    def test_days(self):
        self.follow(schedule(days=[13], weekdays=[5], either_day=True),
                    "2024-05-09 00:00", "2024-05-10 02:30", "2024-05-13 02:30", "2024-05-17 02:30")
        self.follow(schedule(days=[29], months=[2], weekdays=[0]), "2088-03-01 00:00", "2128-02-29 02:30")

    def test_a_time_of_day_comes_once_when_the_clock_changes(self):
        berlin = schedule(time_zone="Europe/Berlin")
        self.follow(berlin, "2024-03-30 01:30", "2024-03-31 01:00", "2024-04-01 00:30")
        self.follow(berlin, "2024-10-26 00:30", "2024-10-27 00:30", "2024-10-28 01:30")
        self.follow(schedule(time_zone="America/Santiago", hours=[0]),
                    "2022-09-10 04:30", "2022-09-11 04:00", "2022-09-12 03:30")

    def test_an_interval_keeps_its_pace_when_the_clock_changes(self):
        hourly = schedule(time_zone="Europe/Berlin", hours=range(24), is_fixed=False)
        for day in "2024-03-31", "2024-10-27":
            self.follow(hourly, *(f"{day} 0{hour}:30" for hour in range(4)))

    def test_missed_runs(self):
        daily = job(schedule=schedule())
        self.assertEqual(self.starts(daily, "01 02:31", "01 02:32", "05 03:29", "05 03:29", "06 03:31", "07 02:30"),
                         [False, True, False, False, True])
        self.assertEqual(self.starts({**daily, "paused": True}, "01 02:29", "01 02:30"), [False])

    def test_a_clock_that_is_set_back(self):
        daily, twice = job(schedule=schedule()), ("01 02:29", "01 02:30", "01 01:00", "01 02:30")
        self.assertEqual(self.starts(daily, *twice), [True, False, False])
        self.assertEqual(self.starts(job(schedule=schedule(is_fixed=False)), *twice), [True, False, True])
        self.assertEqual(self.starts(daily, "20 00:00", "01 02:29", "01 02:30"), [False, True])


class Digests(unittest.TestCase):
    def test_they_are_those_of_earlier_releases(self):
        """With others, a new updater would restart the programs, build and migrate again, and lose missed runs."""
        place = layout.Layout("/c", "/d", "/l", "192.0.2.7", {}, False, False, "memories")
        wanted = settings.parse_settings({
            "directory": "bundle:" + "a" * 64, "build": {"language": "python", "timeout_s": 9}, "jobs": [job()],
            "files": [{"path": "%c/named", "content": "%p", "mode": "0600"}, {"path": "%c/common", "content": "x"}],
            "release": {"command": ["%p/migrate"]},
            "overlap": {"service": "web", "ports": [1, 2], "start_timeout_s": 9},
            "services": [{"name": "web", "command": ["%p/run", "%c/named"], "directory": "%p"},
                         {"name": "cache", "command": ["redis"], "environment": {"V": "%d"}}]}, place)
        host, rows = node.Node(place), {}
        host.state.done, host.state.migrations = [["a"]], 2
        timetable.settle(rows, wanted.jobs["clean"], 0, False)
        found = [*(program.stamp for program in programs.programs_of(host, wanted).values()), wanted.tree_name,
                 wanted.release_key, rows["clean"].schedule]
        self.assertEqual([digest[:16] for digest in found], [
            "87f9c2ac45a5d951", "9de671c16565a4ff", "34af59f16993e984", "65acf655c4da1014", "8ff962f50ebe822e"])


class Runs(unittest.TestCase):
    def setUp(self):
        self.node = Node({"web": "root" if os.getuid() else "nobody"})
        self.addCleanup(self.node.close)
        self.node.first_boot()

    def ship(self, version, *wanted, status=200, **more):
        bundle = Bundle({"version": version.encode()})
        web = {"name": "web", "command": ["sleep", "600"], "environment": {"DATA": "%d"}}
        answer = self.node.settle({"directory": bundle.reference, "services": [web], "jobs": wanted, **more}, bundle)
        self.assertEqual(answer[0], status, answer)
        return answer[1]

    def begin(self, ends=subprocess.PIPE, **request):
        runner = subprocess.Popen([PYTHON, "-I", "-S", "updater.py", "run", json.dumps(request)], text=True,
                                  cwd=self.node.private, stdin=ends, stdout=ends, stderr=ends)
        self.addCleanup(runner.__exit__, None, None, None)
        self.addCleanup(runner.kill)
        return runner

    def outcome(self, runner):
        output = "".join(runner.communicate(timeout=60))
        return runner.returncode, output

    def report(self):
        return self.node.ask("PUT", "jobs", b"{}")[1]["clean"]

    def await_run(self):
        return int(wait_until(lambda: self.node.lines("runs"))[0])

    def test_a_run_keeps_its_lock_and_its_tree(self):
        self.ship("one", job(WAITS))
        runner = self.begin(job="clean")
        self.await_run()
        self.ship("two")
        self.node.kill_receiver()
        self.ship("three", job(WAITS))
        self.ship("four", job(WAITS))
        self.assertEqual(self.report()["state"], "running")
        self.assertEqual(self.outcome(self.begin(job="clean"))[0], 125)
        (self.node.data / "go").touch()
        self.assertEqual(self.outcome(runner), (0, "one"))
        self.assertEqual(self.outcome(self.begin(job="clean")), (0, "four"))

    def test_a_missed_run_is_caught_up_after_a_restore(self):
        due = time.gmtime(time.time() - 600)
        self.ship("one", job('id -un >>"$DATA/runs"', schedule=schedule(hours=[due.tm_hour], minutes=[due.tm_min])))
        timetable, mark = self.node.private / "timetable.json", self.node.data / ".memories-restore/kept"
        wait_until(timetable.exists)
        self.node.halt()
        timetable.write_text(json.dumps({"clean": {**json.loads(timetable.read_text())["clean"], "settled": 10**9}}))
        mark.mkdir(parents=True)
        self.node.boot()
        self.assertEqual(self.outcome(self.begin(job="clean")),
                         (125, "memories: jobs can't run until the restore has finished\n"))
        self.assertLess(self.report()["next_ms"], time.time() * 1000)
        mark.rmdir()
        self.assertEqual(wait_until(lambda: self.report().get("last"))["result"], "succeeded")
        self.node.kill_receiver()
        self.assertGreater(self.report()["next_ms"], time.time() * 1000)
        self.assertEqual(self.node.lines("runs"), [pwd.getpwuid(os.getuid()).pw_name if os.getuid() else "nobody"])

    def test_no_job_runs_on_data_that_lack_their_migration(self):
        self.ship("one", job(), release={"command": ["true"]})
        (self.node.data / ".memories-released").write_text("0" * 64 + "\n")
        self.assertEqual(self.outcome(self.begin(job="clean"))[0], 125)

    def test_a_migration_waits_for_a_job(self):
        self.ship("one", job(WAITS))
        runner = self.begin(job="clean")
        self.await_run()
        release = {"command": ["touch", "%d/migrated"]}
        refusal = self.ship("two", release={**release, "timeout_s": 1}, status=422)
        self.assertIn("has waited 1 s for job clean", refusal["message"])
        self.assertFalse((self.node.data / "migrated").exists())
        self.ship("two", release=release, commands=[["touch", "%d/go"]])
        self.assertEqual(self.outcome(runner), (0, "one"))

    def test_a_job_waits_for_a_migration(self):
        self.ship("one", job("cat version"))
        release = {"command": ["sh", "-c", WAITS], "environment": {"DATA": "%d"}}
        with ThreadPoolExecutor() as pool:
            update = pool.submit(self.ship, "two", job("cat version"), release=release)
            self.await_run()
            runner = self.begin(job="clean", is_due=True)
            self.outcome(self.begin(command=["sh", "-c", 'touch "$DATA/go"']))
            update.result()
        self.assertEqual(self.outcome(runner), (0, "two"))

    def test_the_time_limit_and_an_unknown_zone(self):
        self.ship("one", job("trap 'exit 0' TERM; sleep 600 & wait", timeout_s=1))
        refusal = self.ship("two", job(schedule=schedule(time_zone="Europe/Atlantis")), status=422,
                            commands=[["touch", "%d/changed"]])
        self.assertFalse((self.node.data / "changed").exists())
        self.assertIn("time zone Europe/Atlantis is unknown", refusal["message"])
        self.assertEqual(self.outcome(self.begin(job="clean")), (124, "memories: the job timed out after 1 s\n"))
        self.assertEqual(self.report()["last"]["result"], "failed")

    def test_the_child_of_a_wrapper_has_its_time_to_end(self):
        self.ship("one", job("""(trap 'sleep 0.5; touch "$DATA/tidy"; exit' TERM; %s) & wait""" % WAITS))
        runner = self.begin(job="clean")
        self.await_run()
        runner.stdout.close()
        runner.stderr.close()
        runner.wait(60)
        self.assertTrue((self.node.data / "tidy").exists())

    def test_a_job_ends_with_its_runner(self):
        self.ship("one", job("trap 'echo $$ >>\"$DATA/runs\"' INT; echo ready; while :; do sleep 1; done"))
        runner = self.begin(job="clean")
        runner.stdout.readline()
        runner.send_signal(signal.SIGINT)
        pid = self.await_run()
        runner.kill()
        self.assertIn("was killed", wait_until(lambda: self.report().get("last"))["message"])
        wait_until(lambda: has_ended(pid))

    def test_a_command_ends_with_its_caller(self):
        self.ship("one")
        runner = self.begin(command=["sh", "-c", WAITS])
        pid = self.await_run()
        runner.stdout.close()
        runner.stderr.close()
        self.assertEqual(runner.wait(60), 128 + signal.SIGTERM)
        self.assertTrue(has_ended(pid))

    def test_a_command_waits_for_a_receiver_that_starts(self):
        self.ship("one")
        self.node.halt()
        runner = self.begin(command=["cat", "version"])
        self.node.boot()
        self.assertEqual(self.outcome(runner), (0, "one"))

    def test_a_terminal(self):
        self.ship("one")
        master, slave = os.openpty()
        self.addCleanup(os.close, slave)
        subprocess.run(["stty", "rows", "11", "cols", "77"], stdin=slave, check=True)
        script = "trap 'exit 5' INT; stty size </dev/tty; while :; do sleep 1; done"
        runner = self.begin(slave, command=["sh", "-c", script], terminal=True)
        with open(master, "r+b", buffering=0) as terminal:
            self.assertEqual(terminal.readline(), b"11 77\r\n")
            terminal.write(b"\x03")
            self.assertEqual(runner.wait(60), 5)
