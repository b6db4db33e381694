"""The receiver and its launchers as docs/internals/shipping.md describes them; receiver.sh runs this."""
import gzip
import hashlib
import json
import os
import pwd
import random
import re
import shutil
import socket
import subprocess
import tempfile
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from unittest import mock

from receiver_node import PYTHON, RECEIVER, UPDATER, Bundle, Node, has_ended, sha256, wait_until
from test_jobs import Digests, Runs, Times  # noqa: F401

LARGE = bytes(range(256)) * 1200  # large enough to be shared among the trees of root's programs


def version(name, **more):
    """Its program writes `name` to %d/web when it starts."""
    return Bundle({"run": f"#!/bin/sh\necho {name} >>web\nexec sleep 600\n".encode(), "lib/large": LARGE,
                   "lib/small": b"small", **more})


def shell(name, script="", *arguments, **more):
    """A service that writes the variable V to %d/NAME when it has run `script`."""
    return {"name": name, "command": ["sh", "-c", f'{script}\necho "$V" >>{name}; exec sleep 600', *arguments],
            "environment": {"V": "1"}, **more}


def settings(bundle, *services, **more):
    return {"directory": bundle.reference, "services": [{"name": "web", "command": ["%p/run"]}, *services], **more}


def release(script, **more):
    return {"command": ["sh", "-c", script], "service": "web", "start_period_s": 0, **more}


def done(*restarted, needs_restart=()):
    return 200, {"done": True, "restarted": list(restarted), "needs_restart": list(needs_restart)}


class Case(unittest.TestCase):
    def start(self, *services, disk=None, updater=None, **users):
        self.node = Node({**dict.fromkeys(services, "root"), **users}, disk)
        self.addCleanup(self.node.close)
        self.node.first_boot(updater)
        return self.node

    def start_first_version(self, **options):
        node, first = self.start("web", **options), version("one")
        self.assertEqual(node.settle(settings(first), first), done("web"))
        node.await_line("web", "one")
        self.first, self.pid = first, node.pid("web")
        return node

    def assert_untouched(self):
        self.assertFalse(has_ended(self.pid))
        self.assertEqual(self.node.lines("web"), ["one"])
        self.assertEqual((self.node.config / "app").resolve().name, self.first.digest)

    def assert_refused(self, answer, status, message):
        self.assertEqual(answer[0], status, answer)
        self.assertIn(message, answer[1]["message"])


class OwnPrograms(Case):
    def test_only_a_node_without_the_program_gets_the_senders(self) -> None:
        node, first, second = self.start("web"), version("one"), version("two")
        occasion = {"kept_programs": ["%p"]}
        self.assertEqual(node.settle(settings(first, occasion=occasion), first), done("web"))
        self.assertEqual(node.settle(settings(second, occasion=occasion), second), done())
        self.assertEqual((node.config / "app").resolve().name, first.digest)

    def test_a_new_option_needs_the_senders_program(self) -> None:
        node, second = self.start_first_version(), version("two")
        wanted = settings(second, occasion={"kept_programs": ["%p"]})
        wanted["services"][0]["command"].append("--new")
        self.assertEqual(node.settle(wanted, second), done("web"))
        node.await_line("web", "two")


class WayIn(Case):
    def test_size(self):
        self.assertLess(len(gzip.compress(json.dumps(RECEIVER.read_text()).encode())), 4096)

    def test_another_updater(self):
        node, text = self.start_first_version(), UPDATER.read_bytes()

        def put(source):
            return node.ask("PUT", "updater", source)

        def offer_if_there():
            with suppress(OSError):
                return node.offer(settings(self.first))

        self.assertEqual(put(text), (200, {}))
        self.assert_refused(put(bytes(2 << 20)), 413, "1 MiB")
        self.assertRaises(OSError, put, b"raise Exception('broken')")
        self.assert_refused(wait_until(offer_if_there), 503, "no updater")
        self.assert_refused(put(b"raise Exception('broken')"), 500, "broken")
        self.assertEqual(put(text), (200, {}))
        self.assertEqual(node.offer(settings(self.first)), done())
        self.assert_untouched()

    def test_only_the_same_updater_knows_its_digest(self):
        node, text = self.start_first_version(), json.dumps(settings(self.first)).encode()
        digest = UPDATER.read_text().partition('DIGEST = "')[2].partition('"')[0]
        self.assertEqual(len(digest), 32)
        self.assertEqual(node.ask("PUT", f"{digest}/settings", text), done())
        self.assert_refused(node.ask("PUT", f"{'0' * 32}/settings", text), 404, "no such request")
        self.assert_untouched()

    def test_settings_of_a_later_release(self):
        node = self.start_first_version()
        node.programs["receiver"].may_start.clear()
        node.programs["receiver"].kill()
        wait_until(lambda: not node.listens())
        stored = json.loads((node.private / "state.json").read_text())
        (node.private / "state.json").write_text(json.dumps({**stored, "settings": {"services": "of another form"}}))
        node.programs["receiver"].may_start.set()
        wait_until(node.listens)
        self.assert_untouched()
        self.assertEqual(os.listdir(node.private / "manifests"), [self.first.digest])
        self.assertEqual(node.settle(settings(self.first)), done())

    def test_tracebacks_name_files(self):
        answer = self.start("web").offer({"services": [{"name": "web"}]})
        self.assertRegex(answer[1]["message"], r"TypeError in parse, updater/base\.py:\d+$")

    def test_only_the_shipper(self):
        node = self.start_first_version()
        with socket.create_connection(("127.0.0.1", node.port)) as silent:
            body = json.dumps({"services": []}).encode()
            for identity in "client", "node":
                self.assert_refused(node.ask("PUT", "settings", body, identity), 403, "only the shipper")
                self.assert_refused(node.ask("PUT", "updater", b"", identity), 403, "only the shipper")
            for identity in "stranger", None:
                self.assertRaises(OSError, node.ask, "PUT", "settings", body, identity)
            self.assertEqual(node.offer(settings(self.first)), done())

            # The others wait in the kernel's queue, until the time for a handshake is over.
            crowd = [socket.create_connection(("127.0.0.1", node.port)) for _ in range(60)]
            silent.settimeout(60)
            self.assertEqual(silent.recv(1), b"")
            self.assertLess(len(os.listdir(f"/proc/{node.pid('receiver')}/task")), 40)
            for connection in crowd:
                connection.close()
        self.assertEqual(node.offer(settings(self.first)), done())
        self.assert_untouched()

    @mock.patch.dict(os.environ, MEMORIES_NODE="node1")
    def test_bad_requests(self):
        node, other = self.start_first_version(), version("two")
        elsewhere = settings(self.first, files=[{"path": f"{node.top}/x", "content": ""}])
        self.assert_refused(node.settle(elsewhere), 422, "outside of %c")  # as the provider local does
        self.assert_refused(node.ask("GET", "settings", None), 501, "malformed")
        self.assert_refused(node.ask("PUT", "other", b""), 404, "no such request")
        self.assert_refused(node.ask("PUT", "settings", b" " * (9 << 20)), 413, "8 MiB")
        for body in b"", b"[]", b"{}", b'{"services": [{"name": "web"}]}', b'{"directory": "bundle:../x"}':
            self.assertEqual(node.ask("PUT", "settings", body)[0], 400, body)
        self.assert_refused(node.ask("PUT", "bundles/../state.json", b""), 400, "digest")
        self.assert_refused(node.ask("PUT", "bundles/" + sha256(b"x"), other.manifest), 422, "a different digest")
        digest = sha256(b"x")
        self.assert_refused(node.ask("POST", "objects", f"{digest} 1\nx".encode()), 409, "not listed")
        digest, = node.announce(other)[1]["missing"]
        self.assert_refused(node.ask("POST", "objects", f"{digest} 1\nx".encode()), 409, "not listed")
        self.assert_refused(node.ask("POST", "objects", other.stream([digest])[:-1] + b"x"), 422, "a different digest")
        self.assertEqual(node.offer(settings(other))[1]["bundles"], [other.digest])
        self.assertEqual(os.listdir(node.private / "incoming"), [])
        self.assert_untouched()

    def test_manifests(self):
        node = self.start_first_version()
        outside = node.top / "outside"
        outside.mkdir()

        def file(path, size=5):
            return ["file", path, size, sha256(b"small")]

        def try_out(entries):
            bundle = Bundle({"": b"small"}, entries)
            status, answer = node.announce(bundle)
            if status == 200:  # The release command fails, so that the trees are built and nothing is switched.
                status, answer = node.settle({**settings(bundle), "services": [], "release": release("false")})
            self.assertGreaterEqual(status, 400)
            return answer["message"]

        for entries in ([file("../x")], [file(f"{outside}/x")], [file("/x")], [file("")], [file("a/x")],
                        [["link", "a", str(outside)], file("a/x")], [["link", "a", f"{outside}/x"], file("a")],
                        [["directory", "a"], ["link", "a", str(outside)], file("a/x")], [file("b"), file("a")],
                        [["directory", "a"], file("a/../../x")], [["link", ".", str(outside)]], [file("."), file("a")],
                        [file("a", -1)], [["device", "a"]], [file("a" * 4097)]):
            self.assertIn("bad entry", try_out(entries), entries)
        self.assertIn("digest", try_out([["file", "a", 5, "../node.key"]]))
        self.assertIn("64 GiB", try_out([file("a", 1 << 37)]))

        chance, names = random.Random(30), ["a", "a", "a", "b", "b", "..", ".", "", "\0"]
        for _ in range(20):
            paths = sorted("/".join(chance.choices(names, k=chance.randint(1, 2))) for _ in range(chance.randint(1, 3)))
            try_out([chance.choice([file(path), ["directory", path], ["link", path, str(outside)]]) for path in paths])
        self.assertEqual(os.listdir(outside), [])
        self.assertEqual(sorted(os.listdir(node.config)), ["app", "shipping"])
        self.assert_untouched()

    def test_memory(self):
        node, block, count = self.start("web"), bytes(1 << 20), 50
        digest = hashlib.sha256()
        for _ in range(count):
            digest.update(block)
        self.assertEqual(node.announce(Bundle({}, [["file", "a", count << 20, digest.hexdigest()]]))[0], 200)
        heading = f"{digest.hexdigest()} {count << 20}\n".encode()
        self.assertEqual(node.ask("POST", "objects", [heading] + [block] * count), (200, {}))
        peak_kib = re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{node.pid('receiver')}/status").read_text())[1]
        self.assertLess(int(peak_kib), 50000)


class Mishaps(Case):
    def test_cut_transfer_and_kill(self):
        node, second = self.start_first_version(), version("two", more=LARGE * 4)
        whole, cut = sorted(node.announce(second)[1]["missing"], key=lambda digest: len(second.objects[digest]))
        stream = second.stream([whole, cut])

        def begin():
            connection = node.connect()
            connection.request("POST", "/v1/objects", stream[:-99], {"Content-Length": len(stream)})
            wait_until(lambda: (node.private / "objects" / whole).exists() and os.listdir(node.private / "incoming"))
            return connection

        begin().close()
        wait_until(lambda: not os.listdir(node.private / "incoming"))
        self.assertEqual(node.announce(second), (200, {"missing": [cut], "bytes": len(LARGE) * 4}))
        connection = begin()
        node.kill_receiver()
        connection.close()
        self.assertEqual(os.listdir(node.private / "incoming"), [])
        self.assertEqual(set(os.listdir(node.private / "objects")), set(self.first.objects))
        self.assert_untouched()

        # A kill during the release command: the command ends, and the files are those of the running version.
        hanging = settings(second, release=release("echo $$ >%d/release; exec sleep 600"),
                           files=[{"path": "%c/new", "content": "x"}])
        node.send(second)
        with ThreadPoolExecutor() as pool:
            pool.submit(node.offer, hanging)
            pid, = wait_until(lambda: node.lines("release"))
            wait_until(lambda: pid in (node.private / "running.json").read_text())
            node.kill_receiver()
        wait_until(lambda: has_ended(pid))
        self.assertFalse((node.config / "new").exists())
        self.assertEqual(os.listdir(node.trees), [self.first.digest])
        self.assert_untouched()

        # The new receiver knows the program that the first one has started.
        self.assertEqual(node.settle(settings(second), second), done("web"))
        self.assertTrue(has_ended(self.pid))

    def test_transfer_of_hours(self):
        clock = b"import os, time\ntime.monotonic = lambda real=time.monotonic: real() + 9e3 * os.path.exists('late')\n"
        node, second = self.start_first_version(updater=clock + UPDATER.read_bytes()), version("two", more=LARGE * 4)
        whole, last = sorted(node.announce(second)[1]["missing"], key=lambda digest: len(second.objects[digest]))

        def sweep():
            (litter := node.private / "objects" / sha256(b"litter")).touch()
            self.assertEqual(node.offer(settings(self.first)), done())
            wait_until(lambda: not litter.exists())

        def slowly(stream):
            yield stream[:-99]
            wait_until((node.private / "objects" / whole).exists)
            (node.private / "late").touch()
            sweep()
            yield stream[-99:]

        self.assertEqual(node.ask("POST", "objects", slowly(second.stream([whole, last]))), (200, {}))
        sweep()
        self.assertEqual(node.settle(settings(second)), done("web"))

    @unittest.skipUnless("OWN_MOUNTS" in os.environ, "needs the right to mount")
    def test_full_disk(self):
        node, second = self.start_first_version(disk="24m"), version("two", more=LARGE * 4)
        self.assert_refused(node.announce(Bundle({}, [["file", "a", 30 << 20, sha256(b"")]])), 507, "MiB of disk")
        missing = node.announce(second)[1]["missing"]

        def fill():
            with self.assertRaises(OSError), open(node.data / "filler", "ab") as filler:
                filler.write(bytes(24 << 20))

        fill()
        self.assert_refused(node.ask("POST", "objects", second.stream(missing)), 507, "No space")
        self.assertEqual(os.listdir(node.private / "incoming"), [])
        (node.data / "filler").unlink()
        node.send(second)
        fill()
        self.assert_refused(node.settle(settings(second)), 507, "No space")
        self.assert_untouched()

        node.halt()
        fill()
        node.boot()
        wait_until(lambda: node.lines("web") == ["one", "one"])
        (node.data / "filler").unlink()
        self.assertEqual(node.settle(settings(second), second), done("web"))

    def test_programs_are_checked(self):
        node, true = self.start_first_version(), Path("/bin/true").read_bytes()
        foreign = true[:18] + b"\x16\0" + true[20:] if true[18] != 0x16 else true[:18] + b"\0\x3e" + true[20:]
        second = version("two", foreign=foreign, true=true, windows=b"#!/bin/sh\r\n", lost=b"#! /no/python -u\n",
                         exe=b"MZ")
        single = Bundle({".": foreign})
        for program, message in (("%p/none", "web: %p/none does not exist"), ("%p/lib", "does not exist"),
                                 ("%p/lib/small", "not executable"), ("%p/foreign", "another CPU architecture"),
                                 ("%c/app/foreign", "another CPU architecture"),
                                 ("%c/single", "another CPU architecture"),
                                 ("%p/windows", "Windows line endings"), ("%p/exe", "neither a program for Linux"),
                                 ("%p/lost", "web: %p/lost begins with #!/no/python,"), ("./run", "write %p/run")):
            wanted = {**settings(second, files=[{"path": "%c/single", "source": single.reference}]),
                      "services": [{"name": "web", "command": [program]}]}
            self.assert_refused(node.settle(wanted, second, single), 422, message)
        self.assert_refused(node.settle(settings(second, release={"command": ["%p/foreign"]})), 422, "release: %p/")
        self.assert_refused(node.settle(settings(second, release={"command": ["%p/lost"]})), 422, "#!/no/python")
        self.assertFalse((node.config / "single").exists())
        self.assert_untouched()
        self.assertEqual(node.settle(settings(second, release={"command": ["%p/true"]})), done("web"))


class Versions(Case):
    def test_sharing_and_sweeping(self):
        began = time.time()
        node, second, third = self.start_first_version(), version("two"), version("three")
        first, app = self.first, node.config / "app"
        self.assertGreater((app / "lib/large").stat().st_mtime, began - 2)
        self.assertEqual(len(node.send(second)), 1)
        self.assertEqual(node.settle(settings(second)), done("web"))
        self.assertTrue((app / "lib/large").samefile(node.trees / first.digest / "lib/large"))

        for name in "large", "small":  # as a program of root can
            with open(app / "lib" / name, "r+b") as file:
                file.write(b"x")
        self.assertEqual(node.offer(settings(second)), done())
        self.assertEqual(node.offer(settings(first))[1]["bundles"], [first.digest])
        self.assertEqual(node.send(first), [sha256(LARGE)])
        for bundle in first, third:
            status, answer = node.settle(settings(bundle), bundle)
            if bundle is first:
                self.assertIn("has written lib/large, lib/small into its code directory", answer["warnings"][0])
                self.assertEqual(node.offer(settings(first))[1]["warnings"], answer.pop("warnings"))
                self.assertEqual(node.ask("PUT", "warned", b"{}"), (200, {}))
            self.assertEqual((status, answer), done("web"))
            self.assertEqual([(app / "lib" / name).read_bytes() for name in ("large", "small")], [LARGE, b"small"])
        wait_until(lambda: set(os.listdir(node.private / "objects")) == {*first.objects, *third.objects})
        for place in node.trees, node.private / "manifests":
            self.assertEqual(set(os.listdir(place)), {first.digest, third.digest})

        node.await_line("web", "three")
        (node.data / "web").unlink()
        node.halt()
        node.boot()
        node.await_line("web", "three")
        self.assertEqual(node.offer(settings(third)), done())

        node.trees.rename(node.data / "moved")
        self.assertEqual(node.settle(settings(third)), done())
        self.assertEqual((app / "lib/small").read_bytes(), b"small")

    def test_what_is_restarted(self):
        node, first, source = self.start("web", "db", "job"), version("one"), Bundle({".": b"%c stays"})
        (node.config / "app/old").mkdir(parents=True)
        files = [{"path": "%c/db/conf", "content": "%r 100%%"}, {"path": "%d/x", "source": source.reference}]
        db = shell("db", "grep SigIgn /proc/$$/status >ignored", "%c/db/conf")
        job = shell("job", restart="on-failure")
        wanted = settings(first, db, job, files=files, commands=[["sh", "-c", "echo a >>%d/commands"]])
        self.assertEqual(node.settle(wanted, first, source), done("db", "job", "web"))
        self.assertEqual([(node.config / "db/conf").read_text(), *node.lines("x")], ["192.0.2.7 100%", "%c stays"])
        self.assertTrue((node.config / "app/run").exists() and (node.config / "app.former/old").exists())
        node.await_line("db", "1")
        self.assertEqual(int(node.lines("ignored")[0].split()[1], 16) & (1 << 12 | 1 << 24), 0)  # SIGPIPE, SIGXFSZ
        self.assertEqual(node.settle(wanted), done())

        db["environment"]["V"] = "2"
        self.assertEqual(node.settle(wanted), done("db"))
        node.await_line("db", "2")
        files[0]["mode"] = "0600"
        self.assertEqual(node.settle(wanted), done("db"))
        self.assertEqual((node.config / "db/conf").stat().st_mode & 0o777, 0o600)
        wanted["directory"] = (second := version("two")).reference
        self.assertEqual(node.settle(wanted, second), done("web"))
        del files[1]
        self.assertEqual(node.settle(wanted), done("db", "web", needs_restart=["job"]))
        self.assertFalse((node.data / "x").exists())
        self.assertEqual(node.settle(wanted), done(needs_restart=["job"]))
        node.programs["job"].kill()
        wait_until(lambda: node.lines("job") == ["1", "1"])
        self.assertEqual(node.settle(wanted), done())

        wanted["commands"].append(["sh", "-c", "echo b >>%d/commands; echo why; test -e %d/may"])
        self.assertEqual(node.settle(wanted), (422, {"message": "command 2 failed with exit code 1", "output": "why"}))
        (node.data / "may").touch()
        self.assertEqual(node.settle(wanted), done("db", "web", needs_restart=["job"]))
        self.assertEqual(node.lines("commands"), ["a", "b", "b"])

        # One service goes, and one comes that the node has no launcher for until it starts again.
        pid = node.pid("job")
        wanted["services"][2] = shell("added")
        self.assertEqual(node.settle(wanted), done())
        self.assertTrue(has_ended(pid))
        node.halt()
        (node.config / "db/conf").write_text("changed")
        node.users = dict.fromkeys(["web", "db", "added"], "root")
        node.boot()
        node.await_line("added", "1")
        self.assertEqual((node.config / "db/conf").read_text(), "192.0.2.7 100%")

    def test_difficult_programs(self):
        node = self.start("web")

        def settle(script, value):
            return node.settle({"services": [shell("web", script, stop_timeout_ms=100, environment={"V": value})]})

        self.assertEqual(settle("trap '' TERM", "deaf"), done("web"))
        node.await_line("web", "deaf")
        self.assertEqual(settle("echo >>crashes; exit 1", ""), done("web"))
        wait_until(lambda: len(node.lines("crashes")) > 1)
        self.assertEqual(settle("", "mended"), done("web"))
        node.await_line("web", "mended")

        node.programs["web"].may_start.clear()  # The supervisor takes its time.
        node.programs["web"].kill()
        wait_until(lambda: has_ended(node.pid("web")))
        self.assertEqual(settle("", "late"), done(needs_restart=["web"]))
        node.programs["web"].may_start.set()
        node.await_line("web", "late")


class Release(Case):
    def test_database_first_and_once(self):
        node, first, second = self.start("web", "db"), version("one"), version("two")
        script = 'test -e %d/tried || { : >%d/tried; exit 1; }; test -e %d/db && echo "$V ${PWD##*/}" >>%d/released'
        migration = release(script + " && mkdir made", start_period_s=60, environment={"V": "v"})
        database = shell("db", "", "%c/app.conf")  # which is not in %c/app
        for bundle, restarted in (first, ["db", "web"]), (first, []), (second, ["web"]), (first, ["web"]):
            self.assertEqual(node.settle(settings(bundle, database, release=migration), bundle), done(*restarted))
        self.assertEqual(os.listdir(node.config / "app/made"), [])  # The way back has kept it.
        self.assertEqual(node.lines("released"), ["v " + first.digest, "v " + second.digest])

    def test_a_version_in_one_file(self):
        node = self.start("web")
        for content in b"one\n", b"two\n", b"two\n":
            source = Bundle({".": content})
            wanted = {"services": [], "files": [{"path": "%c/app.jar", "source": source.reference}],
                      "release": release("cat %c/app.jar >>%d/released")}
            self.assertEqual(node.settle(wanted, source), done())
        self.assertEqual(node.lines("released"), ["one", "two"])

    def test_commands_with_the_tree_run_for_each_version(self):
        node, second = self.start_first_version(), version("two")
        for bundle in self.first, second:
            self.assertEqual(node.settle(settings(bundle, commands=[["mkdir", "%p/made"]]), bundle), done("web"))
            self.assertTrue((node.config / "app/made").exists())

    def test_commands_with_the_tree_restart_its_programs(self):
        node, first, second = self.start("web", "db"), version("one"), version("two")
        wanted = settings(first, shell("db"), commands=[["touch", "%p/made"], ["true"]])
        self.assertEqual(node.settle(wanted, first), done("db", "web"))
        self.downgrade_state()
        self.assertEqual(node.settle(wanted), done())
        self.assertEqual(node.settle({**wanted, "directory": second.reference}, second), done("web"))

        # If no program names the tree, the commands install it for them.
        wanted["services"][0] = shell("web")
        for bundle in second, first:
            self.assertEqual(node.settle({**wanted, "directory": bundle.reference}, bundle), done("db", "web"))

    def test_files_left_behind_outlast_restarts(self):
        def restart_receiver():
            node.programs["receiver"].may_start.clear()
            node.programs["receiver"].kill()
            wait_until(lambda: not node.listens())
            node.programs["receiver"].may_start.set()
            wait_until(node.listens)

        slow = b"#!/bin/sh\ntrap 'echo stops >>web' TERM\necho one >>web\nuntil [ -e go ]; do sleep 0.1; done\n"
        node, first, second = self.start("web"), version("one", run=slow), version("two")
        node.settle(settings(first), first)
        node.await_line("web", "one")
        (node.config / "app/upload").write_text("signed")

        node.send(second)
        self.assertFalse(node.offer(settings(second))[1]["done"])
        node.await_line("web", "stops")
        for _ in "during the switch", "before the confirmation":
            restart_receiver()
            (node.data / "go").touch()
            self.assertIn("has written upload", node.settle(settings(second))[1]["warnings"][0])
        self.assertEqual(os.listdir(node.data / ".left-behind"), ["upload"])

        self.assertEqual(node.ask("PUT", "warned", b"{}"), (200, {}))
        restart_receiver()
        self.assertEqual(node.settle(settings(second)), done())

    def downgrade_state(self):
        """As the updaters of earlier releases have left it."""
        self.node.programs["receiver"].may_start.clear()
        self.node.programs["receiver"].kill()
        wait_until(lambda: not self.node.listens())
        file = self.node.private / "state.json"
        kept = "settings", "former", "written", "done", "released"
        file.write_text(json.dumps({key: value for key, value in json.loads(file.read_text()).items() if key in kept}))
        (self.node.data / ".memories-released").unlink(missing_ok=True)
        self.node.programs["receiver"].may_start.set()
        wait_until(self.node.listens)

    def test_an_update_back_without_the_rule_repeat_release(self) -> None:
        node = self.start("web")
        for name in "one", "two", "one":
            wanted = settings(version(name), release=release(f"echo {name} >>%d/ran"), repeat_release=False,
                              occasion={"is_update": True})
            self.assertEqual(node.settle(wanted, version(name)), done("web"))
        self.assertEqual(node.lines("ran"), ["one", "two"])

    def test_going_back_repeats_only_what_is_gone(self):
        node = self.start("web")
        scripts = {"reads": ":", "adds": "echo x >made", "rewrites": "echo x >>lib/small", "later": ":", "last": ":"}
        for number, name in enumerate([*scripts, "reads", "adds", "rewrites"]):
            wanted = settings(version(name), release=release(f"echo {name} >>%d/ran; {scripts[name]}"),
                              occasion={"release": number, "oldest_release": 0})
            self.assertEqual(node.settle(wanted, version(name)), done("web"))
            self.assertEqual((node.config / "app/made").exists(), name == "adds")
        self.assertEqual((node.config / "app/lib/small").read_text(), "smallx\n")
        self.downgrade_state()
        self.assertEqual(node.settle(wanted), done())
        self.assertEqual(node.lines("ran"), [*scripts, "rewrites"])
        self.assertEqual(len(node.lines(".memories-released")), len(scripts))

    def test_older_data_at_a_start(self):
        node, first = self.start("web", "db"), version("one")
        wanted = settings(first, shell("db"), release=release("echo >>%d/tries; test ! -e %d/bad"))
        self.assertEqual(node.settle(wanted, first), done("db", "web"))
        node.await_line("web", "one")
        node.halt()
        (node.data / ".memories-released").write_text(sha256(b"another version"))
        (node.data / "bad").touch()
        node.boot()
        wait_until(lambda: len(node.lines("tries")) == 2)
        self.assert_refused(node.settle(wanted), 422, "the release command failed")
        self.assertEqual(node.lines("web"), ["one"])
        (node.data / "bad").unlink()
        self.assertEqual(node.settle(wanted)[0], 200)
        wait_until(lambda: node.lines("web") == ["one", "one"])

    def test_a_command_tells_its_progress(self):
        node = self.start_first_version()
        os.mkfifo(node.data / "gate")
        slow = settings(self.first, commands=[["sh", "-c", "echo 'memories note: trying'; echo hidden; cat %d/gate"]])
        wait_until(lambda: node.offer(slow)[1]["message"] == "running command 1: trying")
        (node.data / "gate").write_text("")
        self.assertEqual(node.settle(slow), done("web"))

    def test_a_command_makes_the_program(self):
        node, second = self.start_first_version(), version("two")
        wanted = {**settings(second, commands=[["true"]]), "services": [{"name": "web", "command": ["%p/made"]}]}
        self.assert_refused(node.settle(wanted, second), 422, "%p/made does not exist")
        wanted["commands"] = [["cp", "%p/run", "%p/made"]]
        self.assert_refused(node.settle({**wanted, "release": release("false")}), 422, "release command failed")
        self.assert_untouched()
        node.kill_receiver()  # The next one removes the tree.
        self.assertEqual(node.settle(wanted, second), done("web"))
        node.await_line("web", "two")

    def test_a_program_that_moves_stays_until_the_switch(self):
        def wanted(path):
            return {"services": [{"name": "web", "command": [path]}],
                    "files": [{"path": path, "content": "#!/bin/sh\nexec sleep 600\n", "mode": "0755"}]}

        node = self.start("web")
        self.assertEqual(node.settle(wanted("%c/old")), done("web"))
        self.assertEqual(node.settle({**wanted("%c/new"), "commands": [["test", "-x", "%c/old"]]}), done("web"))
        self.assertFalse((node.config / "old").exists())
        self.assertEqual(node.settle(wanted("%c/new/web")), done("web"))

    def test_failing_and_hanging(self):
        node, second = self.start_first_version(), version("two")
        failing = settings(second, release=release("echo >>%d/tries; seq 2000 >&2; exit 3"),
                           files=[{"path": "%c/new", "content": "x"}])
        for _ in range(2):
            self.assertEqual(node.settle(failing, second), (422, {
                "message": "the release command failed with exit code 3",
                "output": "\n".join(map(str, range(1981, 2001)))}))
        self.assertEqual(len(node.lines("tries")), 2)
        self.assertFalse((node.config / "new").exists())

        child = "sleep 600 & echo $! >>%d/children"
        hanging = settings(second, release=release(child + "; wait", timeout_s=1))
        self.assert_refused(node.settle(hanging), 422, "timed out after 1 s")
        self.assert_untouched()
        self.assertEqual(node.settle(settings(second, release=release(child))), done("web"))
        wait_until(lambda: all(map(has_ended, node.lines("children"))))

    def test_two_senders(self):
        node, second, third = self.start_first_version(), version("two"), version("three")
        os.mkfifo(node.data / "gate")
        slow = settings(second, release=release("echo $$ >>%d/tries; cat %d/gate"))
        node.send(second)
        with ThreadPoolExecutor() as pool:
            answer = pool.submit(node.offer, slow)
            wait_until(lambda: node.lines("tries"))
            node.send(third)
            self.assertEqual(node.offer(settings(third))[1], {
                "done": False, "message": "waiting for the release command of an earlier update; "
                f"to abort that update, kill process {node.lines('tries')[0]} on the node"})
            self.assertEqual(answer.result(), (200, {"done": False, "message": "running the release command"}))
        self.assertEqual(node.ask("PUT", "updater", UPDATER.read_bytes() + b"\n"), (200, {}))  # It does not interrupt.
        self.assert_untouched()
        (node.data / "gate").write_text("")
        self.assertEqual(node.settle(slow), done("web"))
        self.assertEqual(node.settle(settings(third)), done("web"))
        node.await_line("web", "three")
        self.assertEqual(len(node.lines("tries")), 1)


@mock.patch.dict(os.environ, MEMORIES_NODE="node1", PASSWORD="secret")
class Build(Case):
    def build(self, bundle, script, number=1, oldest=0, **more):
        return self.node.settle(settings(bundle, build={"command": ["sh", "-c", script], "timeout_s": 60, **more},
                                         occasion={"release": number, "oldest_release": oldest}), bundle)

    def built(self, *arguments, **more):
        status, answer = self.build(*arguments, **more)
        self.assertEqual(status, 200, answer)
        return (self.node.config / "app/out").read_text()

    def test_once_for_the_same_inputs(self):
        node, script = self.start("web"), "test ! -e run && cat /proc/sys/kernel/random/uuid >out && echo >>lib/large"
        bundles = [version(name, list=text) for name, text in zip("abcda", (b"1", b"1", b"2", b"3", b"1"))]
        options = {"inputs": ["l*t", "lib/"], "outputs": ["out"], "in_backups": True}
        made = [self.built(bundle, script, number, **options) for number, bundle in enumerate(bundles)]
        self.assertEqual([made.index(each) for each in made], [0, 0, 2, 3, 0])
        self.assertEqual((node.config / "app/lib/large").read_bytes(), LARGE)
        self.built(bundles[0], script, 5, oldest=5, **options)
        wait_until(lambda: len(list(node.config.glob("shipping/builds/*/out"))) == 2)  # the present and the former one

        saved, = node.data.glob(".memories-build-*")
        for content in saved.read_bytes(), b"damaged":
            (self.start("web").data / saved.name).write_bytes(content)
            self.assertEqual(self.built(bundles[0], script, **options) == made[0], content != b"damaged")

    def test_failures_change_nothing(self):
        node = self.start_first_version()
        self.assertEqual(self.build(self.first, "echo >run; echo why; exit 3"),
                         (422, {"message": "the build failed with exit code 3", "output": "why"}))
        for script, more, message in (("sleep 600", {"timeout_s": 1}, "timed out after 1 s"),
                                      (":", {"outputs": ["out"]}, "did not create its output out"),
                                      ("ln -s lib out", {"outputs": ["out/small"]}, "behind a symbolic link"),
                                      (":", {"inputs": ["typo"]}, "the input typo is not in"),
                                      (":", {"language": "python"}, "needs requirements.txt or pyproject.toml"),
                                      (":", {"language": "node"}, "needs package.json")):
            self.assert_refused(self.build(self.first, script, **more), 422, message)
        self.assert_untouched()
        self.assertEqual(os.listdir(node.trees), [self.first.digest])

    def start_releases(self, count):
        """On 100 MiB, each with a build of 10 MiB. Returns their bundles."""
        self.start("web", disk="100m")
        bundles = [version(str(number)) for number in range(count)]
        for number, bundle in enumerate(bundles):
            self.built(bundle, self.writing(10), number)
        self.node.await_line("web", str(count - 1))
        return bundles

    @staticmethod
    def writing(mib):
        return f"head -c {mib}M /dev/zero >lib/built && echo {mib} >out"

    def builds(self):
        return sorted(path.read_text().split()[2] for path in self.node.trees.glob("*/run"))

    @unittest.skipUnless("OWN_MOUNTS" in os.environ, "needs the right to mount")
    def test_old_releases_make_way(self):
        bundles, node = self.start_releases(4), self.node
        self.assertEqual(self.builds(), list("0123"))
        pid, hopeless = node.pid("web"), Bundle({}, [["file", "a", 200 << 20, sha256(b"")]])
        self.assert_refused(node.announce(hopeless), 507, "needs 217 MiB of disk and a reserve of 2 MiB,")
        self.assertRegex(node.announce(hopeless)[1]["message"], r"has \d+ MiB .*usage: releases and builds \d+MiB")
        self.assertEqual(self.builds(), list("0123"))
        for more_mib, left in (4, "123"), (44, "3"):
            size = shutil.disk_usage(node.top).free - (18 << 20) + (more_mib << 20) - (more_mib > 4) * (14 << 20)
            self.assertEqual(node.announce(Bundle({}, [["file", "a", size, sha256(b"")]]))[0], 200)
            self.assertEqual(self.builds(), list(left))
        self.assertEqual(node.pid("web"), pid)
        self.built(bundles[2], self.writing(10), 4)  # a rollback
        node.await_line("web", "2")

    @unittest.skipUnless("OWN_MOUNTS" in os.environ, "needs the right to mount")
    def test_build_that_fills_the_disk(self):
        bundles, node = self.start_releases(3), self.node
        self.built(version("3"), "head -c 45M /dev/zero >large && rm large && " + self.writing(10), 3)
        self.assertNotIn("0", self.builds())
        node.await_line("web", "3")
        pid = node.pid("web")
        for script in "cat /dev/zero >large", "cat /dev/zero >$HOME/large 2>&-; sleep 600":
            answer = self.build(bundles[0], "echo said; " + script, 4)
            self.assert_refused(answer, 507, "the build was stopped and removed")
            self.assertIn("said", answer[1]["output"])
            wait_until(lambda: shutil.disk_usage(node.top).free > 75 << 20)
        self.leave_free(8)
        answer = self.build(version("3"), "exit 1", 4)
        self.assert_refused(answer, 507, "the build needs 11 MiB")
        self.assertIn("usage: data ", answer[1]["message"])
        self.assertEqual((node.pid("web"), self.builds()), (pid, ["3"]))

    @unittest.skipUnless("OWN_MOUNTS" in os.environ, "needs the right to mount")
    def test_way_is_made_for_the_copy_of_a_build(self):
        node = self.start("web", disk="100m")
        for number in range(5):
            self.built(version(str(number)), "head -c 8M /dev/urandom >lib/built && : >out", number, in_backups=True)
        self.assertEqual(len(list(node.data.glob(".memories-build-*"))), 1)
        self.assertNotIn("0", self.builds())

    def leave_free(self, mib):
        with open(self.node.data / "uploads", "ab") as file:
            os.posix_fallocate(file.fileno(), file.tell(), shutil.disk_usage(self.node.top).free - (mib << 20))

    @unittest.skipUnless("OWN_MOUNTS" in os.environ, "needs the right to mount")
    def test_only_what_can_go_counts(self):
        node = self.start("web", disk="100m")
        self.built(version("0"), self.writing(1), 0)
        self.built(version("1"), "head -c 10M /dev/zero >$HOME/cache && " + self.writing(30), 1)
        node.await_line("web", "1")
        cache = node.config / "shipping/builds/home/cache"
        for missing_mib, status in (20, 507), (5, 200):
            size = shutil.disk_usage(node.top).free + (missing_mib - 18 << 20)
            self.assertEqual(node.announce(Bundle({}, [["file", "a", size, sha256(b"")]]))[0], status)
            self.assertEqual((self.builds(), cache.exists()), (["0", "1"], status == 507))

    @unittest.skipUnless("OWN_MOUNTS" in os.environ, "needs the right to mount")
    def test_small_build_within_the_reserve(self):
        node, bundle = self.start("web", disk="400m"), version("1")
        self.built(version("0"), ": >out", 0)
        node.send(bundle)
        self.leave_free(6)
        self.built(bundle, self.writing(1), 1)
        self.assertEqual(self.builds(), ["0", "1"])

    @unittest.skipUnless("OWN_MOUNTS" in os.environ, "needs the right to mount")
    def test_another_disk_is_full(self):
        self.start("web", disk="2g")
        for number in range(2):
            self.built(version(str(number)), ": >out", number)
        status, answer = self.build(version("2"), "/bin/echo >/dev/full", 2)
        self.assertEqual(status, 422, answer)
        self.assertIn("No space left on device", answer["output"])
        self.assertEqual(self.builds(), ["0", "1"])

    @unittest.skipUnless("OWN_MOUNTS" in os.environ, "needs the right to mount")
    def test_no_release_command_without_room_for_the_copy(self):
        node, bundle = self.start("web", disk="100m"), version("1")
        node.send(bundle)
        self.leave_free(32)  # for the build, its output in the tree, and its archive
        build = {"command": ["sh", "-c", "head -c 8M /dev/urandom >out"], "timeout_s": 60, "in_backups": True}
        answer = node.settle(settings(bundle, build=build, release=release("echo ran >%d/release")))
        self.assert_refused(answer, 507, "copy for backups")
        self.assertEqual(node.lines("release"), [])

    @unittest.skipUnless("OWN_MOUNTS" in os.environ, "needs the right to mount")
    def test_shipment_without_room_behind_an_update(self):
        node, large = self.start_first_version(disk="100m"), Bundle({}, [["file", "a", 200 << 20, sha256(b"")]])
        slow = settings(self.first, commands=[["sh", "-c", "until [ -e go ]; do sleep 0.1; done"]])
        self.assertIs(node.offer(slow)[1]["done"], False)
        self.assert_refused(node.ask("PUT", "bundles/" + large.digest, large.manifest), 200, "waiting for ")
        (node.data / "go").touch()
        self.assertEqual(node.settle(slow)[0], 200)
        self.assertEqual(node.announce(large)[0], 507)

    def test_another_python(self):
        tools = Path(tempfile.mkdtemp(dir=os.environ["TEST_DIR"]))
        tools.chmod(0o755)
        (tools / "python3").write_text(f'#!/bin/sh\n[ "$1" != -V ] || exec cat {tools}/says\nexec {PYTHON} "$@"\n')
        (tools / "python3").chmod(0o755)
        script = (f"! grep -q rc {tools}/says && mkdir .venv && sed 's/Python/version =/' {tools}/says "
                  ">.venv/pyvenv.cfg && cat /proc/sys/kernel/random/uuid >out")
        options = {"inputs": ["lib"], "outputs": ["out", ".venv"], "in_backups": True}

        def built_with(python, name):
            (tools / "says").write_text(f"Python {python}\n")
            return self.built(version(name), script, **options)

        with mock.patch.dict(os.environ, PATH=f"{tools}:{os.environ['PATH']}"):
            node, first = self.start("web"), built_with("3.1.0", "a")
            saved, = node.data.glob(".memories-build-*")
            (tools / "says").write_text("Python 3.2.0rc1\n")
            self.assert_refused(self.build(version("a"), script, **options), 422, "the build failed")
            self.assertEqual((node.config / "app/.venv/pyvenv.cfg").read_text(), "version = 3.1.0\n")
            self.assertTrue(saved.exists() and (node.private / saved.name).exists())
            second = built_with("3.2.0", "a")
            self.assertNotEqual(second, first)
            self.assertEqual(built_with("3.2.1", "b"), second)

            saved, = node.data.glob(".memories-build-*")
            shutil.copy(saved, self.start("web").data)
            self.assertEqual(built_with("3.2.1", "b"), second)

            node, first = self.start("web"), built_with("3.1.0", "a")
            for python in "3.1.1", "3.2.0":  # Earlier releases have noted no system.
                node.halt()
                state = node.private / "state.json"
                state.write_text(re.sub(', "system": "[^"]*"', "", state.read_text()))
                node.boot()
                self.assertEqual(built_with(python, "a") == first, python == "3.1.1")

    @unittest.skipIf(os.getuid(), "needs root")
    def test_temporary_files(self):
        with mock.patch.dict(os.environ):
            del os.environ["MEMORIES_NODE"]
            node = self.start("web")
        self.assertEqual(self.built(version("a"), "dirname $(mktemp) >out"), f"{node.config}/shipping/builds/home\n")

    def test_what_it_sees(self):
        node = self.start_first_version()
        script = 'echo $(id -u) "$PASSWORD$V" $(ls %d) $(ls %c/shipping) >out'
        status, answer = self.build(self.first, script, environment={"V": "v"})
        self.assertEqual(status, 200, answer)
        if "warnings" in answer and subprocess.call("unshare -mpf --mount-proc setpriv --reuid=1 true".split()):
            self.skipTest("needs namespaces")
        self.assertEqual((node.config / "app/out").read_text(), f"{os.getuid() or 65533} v builds\n")
        self.assertEqual((node.config / "app/out").stat().st_uid, os.getuid())


def has_accounts():
    """The cases borrow two accounts that every Debian has."""
    try:
        return not any(subprocess.call([PYTHON, "-c", ""], user=user, cwd="/") or
                       subprocess.call(["test", "-r", os.environ["TEST_DIR"]], user=user) for user in ("daemon", "bin"))
    except (OSError, KeyError):
        return False


@unittest.skipUnless(has_accounts(), "needs root, and a Python that other accounts can run")
class Gateway(Case):
    # It notes each command and the end of each hold in %d/told, with what its file holds then.
    PROGRAM = """if True:
        import os, socket, sys
        told, server = open("told", "a", 1), socket.socket(socket.AF_UNIX)
        data = os.getcwd()
        os.chdir(os.path.dirname(sys.argv[-1]))
        server.bind("control")
        server.listen()
        print("started", file=told)
        while True:
            with server.accept()[0] as client:
                command = client.recv(100).decode().strip()
                if command != "serve" or os.path.exists(data + "/tells-serve"):
                    print(command, open(data + "/gateway-sees").read(), file=told)
                client.sendall(b"held\\n" if command == "hold" else b"draining\\n")
                while client.recv(100):
                    client.sendall(b"0\\n")
                if command == "hold":
                    print("released", file=told)"""

    def wanted(self, name, drain_s):
        gateway = {"name": "memories-gateway", "command": [PYTHON, "-c", self.PROGRAM, "--drain", drain_s]}
        return {"services": [{**shell("web"), "environment": {"V": name}}, gateway],
                "files": [{"path": "%d/gateway-sees", "content": name, "service": "memories-gateway"}]}

    def test_hold_and_drain(self):
        node = self.start("web", "memories-gateway")
        self.assertEqual(node.settle(self.wanted("one", "5")), done("memories-gateway", "web"))
        node.await_line("told", "started")

        # Its files change when it holds the requests, and its own options restart nothing.
        self.assertEqual(node.settle(self.wanted("two", "7")), done("web"))
        node.await_line("told", "released")
        self.assertEqual(node.ask("PUT", "drain", b""), (200, {"done": False}))
        self.assertEqual(node.lines("told"), ["started", "hold one", "released", "drain 7 two"])

        # A hold lasts until another one has restarted the program.
        self.assertEqual(node.ask("PUT", "hold/web", b""), (200, {}))
        self.assertEqual(node.lines("told")[-1], "hold two")
        node.programs["web"].kill()
        node.await_line("told", "released")

    def test_only_a_drain_with_a_lease_ends_by_itself(self):
        node = self.start("web", "memories-gateway")
        node.settle(self.wanted("one", "5"))
        node.await_line("told", "started")
        (node.data / "tells-serve").touch()

        for body, is_renewed in (b'{"lease_s": 600}', True), (b"{}", False):
            node.ask("PUT", "drain", body)
            self.assertEqual(node.ask("PUT", "renew-drain", b"{}"), (200, {"renewed": is_renewed}))

        node.ask("PUT", "drain", b'{"lease_s": 1}')
        node.await_line("told", "serve one")
        self.assertEqual(node.ask("PUT", "renew-drain", b"{}"), (200, {"renewed": False}))
        self.assertEqual(node.lines("told"), ["started", *["drain 5 one"] * 3, "serve one"])

    def test_without_one(self):
        node = self.start_first_version()
        self.assertEqual([node.ask("PUT", order, b"") for order in ("drain", "hold/web", "serve")],
                         [(200, {"done": True}), (200, {}), (200, {})])
        self.assert_untouched()


@unittest.skipUnless(has_accounts(), "needs root, and a Python that other accounts can run")
class Accounts(Case):
    def test_rights(self):
        node, first = self.start(web="daemon", db="bin"), version("one")
        web, db = (pwd.getpwnam(user).pw_uid for user in ("daemon", "bin"))
        os.chown(node.private / "node.key", web, -1)  # as providers do
        wanted = settings(first, {**shell("db"), "environment": {"V": "s3cret"}},
                          files=[{"path": "%c/closed", "content": "x", "mode": "0600"},
                                 {"path": "%d/a/b", "content": ""}],
                          commands=[["sh", "-c", "mkdir %d/made; ln -s %c/shipping/receiver.py %d/link"]],
                          release={**release("id -u >%d/made/release"), "service": "db"})
        self.assertEqual(node.settle(wanted, first), done("db", "web"))
        node.await_line("db", "s3cret")
        self.assertEqual(node.lines("made/release"), [str(db)])
        for path, mode in (("config/closed", 0o640), ("data/a", 0o2775), ("data/a/b", 0o664), ("data/made", 0o2775)):
            info = (node.top / path).stat()
            self.assertEqual((info.st_uid, info.st_mode & 0o7777), (web, mode), path)
        self.assertEqual(os.stat(node.script).st_uid, 0)
        self.assertTrue((node.config / "app/lib/small").samefile(node.private / "objects" / sha256(b"small")))

        def as_web(*command):
            return subprocess.run(command, capture_output=True, text=True, cwd=node.config / "shipping",
                                  **node.as_account("web"))

        self.assertIn("denied", as_web("cat", "private/node.key").stderr)
        self.assertEqual(as_web("grep", "-rl", "s3cret", node.config).stdout, "")
        self.assertEqual(as_web("find", "-writable").stdout, "./web.socket\n")
        self.assertIn("PermissionError", as_web(
            PYTHON, "-c", "import socket; socket.socket(socket.AF_UNIX).connect('db.socket')").stderr)

        # Links that a service has laid lead root nowhere.
        outside = node.top / "outside"
        outside.mkdir()
        as_web("ln", "-s", outside, node.data / "directory")
        as_web("ln", "-s", outside / "x", node.data / "file")
        wanted["files"].append({"path": "%d/directory/x", "content": "x"})
        self.assert_refused(node.settle(wanted), 422, "can't write")
        wanted["files"][-1]["path"] = "%c/shipping/receiver.py"
        self.assert_refused(node.settle(wanted), 422, "reserved")
        wanted["files"][-1]["path"] = "%d/file"
        self.assertEqual(node.settle(wanted), done("db", "web"))
        self.assertEqual((os.listdir(outside), outside.stat().st_uid, node.lines("file")), ([], 0, ["x"]))

    def test_file_of_one_service(self):
        """That a file gets an owner restarts no program."""
        node = self.start(web="daemon", db="bin")
        key = {"path": "%c/key", "content": "x", "mode": "0600"}
        wanted = {"services": [shell("web"), shell("db", "", "%c/key")], "files": [key]}

        def readers():
            return [name for name in ("web", "db")
                    if not subprocess.call(["test", "-r", node.config / "key"], **node.as_account(name))]

        self.assertEqual((node.settle(wanted), readers()), (done("db", "web"), ["web", "db"]))
        key["service"] = "db"
        self.assertEqual((node.settle(wanted), readers()), (done(), ["db"]))
        node.halt()
        os.chown(node.config / "key", pwd.getpwnam("daemon").pw_uid, -1)  # as providers may
        node.boot()
        self.assertEqual(readers(), ["db"])

    def test_public_file_that_loses_its_service(self):
        node = self.start(web="daemon", db="bin")
        file = {"path": "%c/public", "content": "x", "mode": "0644"}
        for keys, owner in ({"service": "db"}, "bin"), ({}, "root"):
            node.settle({"services": [shell("web"), shell("db")], "files": [{**file, **keys}]})
            self.assertEqual((node.config / "public").owner(), owner)

    def test_bootstrap_of_a_later_boot(self):
        """The account of the service is there only when a stand-in for systemctl has been asked twice."""
        tools = Path(tempfile.mkdtemp(dir=os.environ["TEST_DIR"]))
        (tools / "cgroup").write_text("0::/system.slice/memories-memories-receiver.service\n")
        (tools / "systemctl").write_text(f"""#!/bin/sh
            [ "$*" = 'is-active memories-bootstrap.service' ] || exit 1
            if mkdir {tools}/asked 2>/dev/null; then echo activating; else : >{tools}/made; echo active; fi""")
        (tools / "systemctl").chmod(0o755)
        updater = (f"import os, pwd\nknown = {{'daemon': pwd.getpwnam('daemon')}}\n"
                   f"pwd.getpwnam = lambda name: (known if os.path.exists('{tools}/made') else {{}})[name]\n"
                   "import builtins\nbuiltins.open = lambda path, *rest, real=open, **more: "
                   f"real('{tools}/cgroup' if path == '/proc/self/cgroup' else path, *rest, **more)\n"
                   + UPDATER.read_text())
        with mock.patch.dict(os.environ, PATH=f"{tools}:{os.environ['PATH']}"):
            node = self.start(web="daemon", updater=updater.encode())
        files = [{"path": "%c/closed", "content": "2", "mode": "0600"}]
        self.assertEqual(node.settle({"services": [], "files": files}), done())
        self.assertFalse((tools / "asked").exists())
        self.assertEqual(node.settle({"services": [shell("web", "V=$(cat $0)", "%c/closed")], "files": files,
                                      "release": release("id -un >%d/release")}), done("web"))
        self.assertEqual(node.lines("release"), ["daemon"])
        self.assertEqual((node.config / "closed").owner(), "daemon")
        node.await_line("web", "2")
        if "OWN_MOUNTS" in os.environ:  # By this directory, programs know that systemd runs.
            self.assertFalse(Path("/run/systemd/system").exists())

    def test_long_name(self):
        """test_machine.c expects the same account of the kit."""
        name, account = "a-name-of-23-characters", "memories-a-name-of-23--12fa26e9"
        prelude = f"import pwd\npwd.getpwnam = {{'{account}': pwd.getpwnam('daemon')}}.__getitem__\n"
        with mock.patch("pwd.getpwnam", return_value=pwd.getpwnam("daemon")):
            node = self.start(updater=prelude.encode() + UPDATER.read_bytes(), **{name: "own"})
        wanted = {"services": [shell(name)], "release": release("id -un >%d/release", service=name)}
        self.assertEqual(node.settle(wanted), done(name))
        self.assertEqual(node.lines("release"), ["daemon"])


if __name__ == "__main__":
    os.umask(0o22)
    unittest.main(verbosity=2)
