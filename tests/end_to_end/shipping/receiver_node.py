"""A node for test_receiver.py: a supervisor of the receiver and its launchers, and a sender."""
import functools
import hashlib
import http.client
import json
import os
import pwd
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time
from contextlib import suppress
from pathlib import Path

TEST_DIR = Path(os.environ["TEST_DIR"])
RECEIVER, UPDATER = (Path(os.environ["SCRIPTS"], name) for name in ("receiver.py", "updater.py"))
PYTHON = os.path.realpath(sys.executable)  # The link in the build directory may be closed to other accounts.


def wait_until(condition):
    deadline = time.monotonic() + 60
    while not (result := condition()):
        assert time.monotonic() < deadline, "the condition did not come true"
        time.sleep(0.02)
    return result


def sha256(content):
    return hashlib.sha256(content).hexdigest()


def has_ended(pid):
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] == "Z"
    except OSError:
        return True


@functools.cache
def tls_context(identity):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.load_verify_locations(TEST_DIR / "ca.crt")
    if identity:
        context.load_cert_chain(TEST_DIR / f"{identity}.crt", TEST_DIR / f"{identity}.key")
    return context


class Bundle:
    """files: the content by path. What begins as a script, ELF or an EXE does is a program."""

    def __init__(self, files, entries=None):
        self.objects = {sha256(content): content for content in files.values()}
        if entries is None:
            entries = [["program" if content.startswith((b"#!", b"\x7fELF", b"MZ")) else "file", path, len(content),
                        sha256(content)] for path, content in files.items()]
            parents = {str(parent) for path in files for parent in Path(path).parents}
            entries += [["directory", path] for path in parents - {"."}]
            entries.sort(key=lambda entry: entry[1])
        self.manifest = "".join(json.dumps(line) + "\n" for line in [{"bundle": 1}, *entries]).encode()
        self.digest = sha256(self.manifest)
        self.reference = "bundle:" + self.digest

    def stream(self, digests):
        return b"".join(f"{digest} {len(self.objects[digest])}\n".encode() + self.objects[digest] for digest in digests)


class Supervised(threading.Thread):
    """Starts a program again when it has ended, if and as soon as `may_start` is set."""

    def __init__(self, command, **options):
        super().__init__(daemon=True)
        self.command, self.options, self.process, self.is_over = command, options, None, False
        self.may_start, self.lock = threading.Event(), threading.Lock()
        self.may_start.set()
        self.start()
        wait_until(lambda: self.process)

    def run(self):
        while self.may_start.wait():
            with self.lock:
                if self.is_over:
                    return
                self.process = subprocess.Popen(self.command, start_new_session=True, stdin=subprocess.DEVNULL,
                                                **self.options)
            os.waitid(os.P_PID, self.process.pid, os.WEXITED | os.WNOWAIT)
            with self.lock:
                os.killpg(self.process.pid, signal.SIGKILL)
                self.process.wait()
            time.sleep(0.02)

    def kill(self):
        with self.lock, suppress(ProcessLookupError):
            if self.process.returncode is None:
                os.killpg(self.process.pid, signal.SIGKILL)

    def end(self):
        self.is_over = True
        self.kill()
        self.may_start.set()
        self.join()


class Node:
    """users: the `user` of each service. disk: the size of a file system of its own."""

    def __init__(self, users, disk=None):
        self.top = Path(tempfile.mkdtemp(dir=TEST_DIR, prefix="longer-than-the-path-of-a-socket-" * 4))
        self.users, self.disk, self.programs = users, disk, {}
        if disk:
            subprocess.run(["mount", "-t", "tmpfs", "-o", "size=" + disk, "none", self.top], check=True)
        self.top.chmod(0o755)
        self.config, self.data, self.log = (self.top / name for name in ("config", "data", "log"))
        self.private, self.trees = self.config / "shipping/private", self.config / "shipping/trees"
        for directory in self.private, self.data, self.log:
            directory.mkdir(parents=True)
        if first := next((user for user in users.values() if user != "root"), None):
            os.chown(self.data, pwd.getpwnam(first).pw_uid, pwd.getpwnam(first).pw_gid)
            self.data.chmod(0o2775)
        for name in "ca.crt", "node.crt", "node.key":
            shutil.copy(TEST_DIR / name, self.private)
        self.script = shutil.copy(RECEIVER, self.config / "shipping")
        # The port stays bound, so that no other test gets it while the receiver is away.
        self.reservation = socket.socket()
        self.reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.reservation.bind(("127.0.0.1", 0))
        self.port = self.reservation.getsockname()[1]

    def first_boot(self, updater=None):
        """updater: another text for it."""
        self.boot()
        assert self.ask("PUT", "updater", updater or UPDATER.read_bytes()) == (200, {})

    def as_account(self, service):
        if self.users[service] == "root":
            return {}
        account = pwd.getpwnam(self.users[service])
        shared = pwd.getpwnam(next(user for user in self.users.values() if user != "root")).pw_gid
        return {"user": account.pw_uid, "group": account.pw_gid, "extra_groups": [shared]}

    def boot(self):
        python = [PYTHON, "-I", "-S", self.script]
        for name in self.users:
            self.programs[name] = Supervised([*python, "launch", self.config, name], cwd=self.data,
                                             **self.as_account(name))
        self.programs["receiver"] = Supervised(
            [*python, "serve", self.config, self.data, self.log, "127.0.0.1", str(self.port), "192.0.2.7",
             *(f"{name}={user}" for name, user in self.users.items())], cwd=self.data,
            stdout=subprocess.DEVNULL)
        wait_until(self.listens)

    def halt(self):
        for program in self.programs.values():
            program.end()

    def close(self):
        self.halt()
        self.reservation.close()
        if self.disk:
            subprocess.run(["umount", self.top], check=True)
        subprocess.run(["rm", "-rf", self.top], check=True)

    def pid(self, name):
        return self.programs[name].process.pid

    def kill_receiver(self):
        pid = self.pid("receiver")
        self.programs["receiver"].kill()
        wait_until(lambda: self.pid("receiver") != pid and self.listens())

    def listens(self):
        with suppress(OSError), socket.create_connection(("127.0.0.1", self.port)):
            return True

    def connect(self, identity="shipper"):
        return http.client.HTTPSConnection("127.0.0.1", self.port, context=tls_context(identity), timeout=60)

    def ask(self, method, path, body, identity="shipper"):
        """The status and the document. A body that is not bytes is sent in chunks."""
        connection = self.connect(identity)
        try:
            connection.request(method, "/v1/" + path, body)
            response = connection.getresponse()
            return response.status, json.load(response)
        finally:
            connection.close()

    def announce(self, bundle):
        while True:  # Room is made only when the last update has cleared up.
            status, answer = self.ask("PUT", "bundles/" + bundle.digest, [bundle.manifest[:7], bundle.manifest[7:]])
            if status != 200 or "missing" in answer:
                return status, answer

    def send(self, bundle):
        """Returns the objects that the node has asked for."""
        status, answer = self.announce(bundle)
        assert status == 200, answer
        assert self.ask("POST", "objects", [bundle.stream(answer["missing"])]) == (200, {})
        return answer["missing"]

    def offer(self, settings):
        return self.ask("PUT", "settings", json.dumps(settings).encode())

    def settle(self, settings, *bundles):
        """Does what the core does, and returns the last status and document."""
        unsent = {bundle.digest: bundle for bundle in bundles}
        while True:
            status, answer = self.offer(settings)
            if status == 409:
                for digest in answer["bundles"]:
                    self.send(unsent.pop(digest))
            elif answer.get("done") is not False:
                answer.pop("build_lines", None)  # which answer has them depends on the time
                answer.pop("step", None)  # only for the progress display
                return status, answer

    def lines(self, name):
        path = self.data / name
        return path.read_text().splitlines() if path.exists() else []

    def await_line(self, name, line):
        wait_until(lambda: self.lines(name)[-1:] == [line])
