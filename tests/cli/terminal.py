"""terminal.py - runs the program on a pseudo-terminal and looks at what arrives there"""
import fcntl
import json
import os
import pty
import re
import select
import signal
import struct
import subprocess
import sys
import tempfile
import termios
import time
import unicodedata

program = sys.argv[1]
INTERRUPT = b"\x03"
TYPED, SCRIPT = "-mc", "-c"  # a shell with job control, as at a prompt, and one without
NOTICE = "stopping after the running operations"


class Screen:
    """As much of a terminal as the program may use: CR, LF, cursor up, clear to the end, colours."""

    def __init__(self, columns):
        self.columns, self.lines, self.row, self.column = columns, [""], 0, 0

    def feed(self, text):
        for control, up, clear, colour, character in re.findall(
                r"(\r|\n)|\x1b\[(\d+)A|(\x1b\[J)|(\x1b\[\d+m)|([^\x1b])", text):
            if control == "\r":
                self.column = 0
            elif control == "\n":
                self.row += 1
                if self.row == len(self.lines):
                    self.lines.append("")
            elif up:
                self.row = max(0, self.row - int(up))
            elif clear:
                self.lines = self.lines[:self.row] + [self.lines[self.row][:self.column]]
            elif character:
                self.put(character)

    def put(self, character):
        width = 2 if unicodedata.east_asian_width(character) in "WF" else 1
        assert self.column + width <= self.columns, f"line {self.lines[self.row]!r} wraps"
        line = self.lines[self.row].ljust(self.column)
        self.lines[self.row] = line[:self.column] + character + line[self.column + 1:]
        self.column += width

    def text(self):
        return "\n".join(self.lines)


def run(arguments, columns=60, rows=12, keys=(), environment=None, shell=None):
    """keys: (text to wait for, what to type then). shell: TYPED or SCRIPT.
    Returns what arrived, as text, and the exit code."""
    pid, terminal = pty.fork()
    if pid == 0:
        os.environ.update({"TERM": "xterm", "LC_ALL": "C.UTF-8"})
        os.environ.update(environment or {})
        if keys:
            os.environ["FAKE_HOLD"] = "1"  # until they have arrived
        signal.signal(signal.SIGINT, signal.SIG_DFL)  # a test run in the background inherits that it is ignored
        fcntl.ioctl(1, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))
        if shell:
            os.execv("/bin/sh", ["sh", shell, '"$0" "$@"; exit', program] + arguments)
        os.execv(program, ["memories"] + arguments)
    keys, arrived, seen, deadline = list(keys), b"", 0, time.monotonic() + 300
    while True:
        assert time.monotonic() < deadline, f"{arguments} does not end"
        if not select.select([terminal], [], [], 1)[0]:
            continue
        try:
            piece = os.read(terminal, 65536)
        except OSError:  # the other side is closed
            break
        if not piece:
            break
        arrived += piece
        if keys and keys[0][0].encode() in arrived[seen:]:
            seen = len(arrived)
            os.write(terminal, keys.pop(0)[1])
    code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    os.close(terminal)
    assert not keys, f"{arguments} ended before {keys[0][0]!r}: {arrived!r}"
    return arrived.decode(), code


def frames(text):
    return text.count("\x1b[J")


def check_region():
    for columns, environment in ((100, {}), (60, {}), (30, {}), (12, {}),
                                 (60, {"LC_ALL": "C"}), (60, {"NO_COLOR": "1"})):
        began = time.monotonic()
        text, code = run(["deploy", "slow"], columns, environment=environment)
        seconds = time.monotonic() - began
        assert code == 0
        # Every frame fits; when all is done only the line of the step is left.
        head, result = text.split("Finished in ")
        assert "Status: running" in result
        screen = Screen(columns)
        screen.feed(head)
        assert re.fullmatch(r"[✓*] .*\d s\n", screen.text()), screen.text()
        assert 3 <= frames(head) <= 10 * seconds + 2, f"{frames(head)} frames in {seconds} seconds"
        if columns >= 60:
            assert re.search(r"creating .*\d+ of 100  \d\.\d s", head)
            assert re.search(r"node/node\d+: starting etcd, größer", head)
        if "LC_ALL" in environment:
            assert "=" in head and "━" not in head
        assert ("\x1b[36m" in head) == ("NO_COLOR" not in environment)


def check_narrowed():
    """A region of wide lines on a terminal that becomes narrow is still removed whole: the wrapped rows are counted."""
    pid, terminal = pty.fork()
    if pid == 0:
        os.environ.update({"TERM": "xterm", "LC_ALL": "C.UTF-8"})
        fcntl.ioctl(1, termios.TIOCSWINSZ, struct.pack("HHHH", 24, 100, 0, 0))
        os.environ["FAKE_HOLD"] = "1"  # until it is narrow
        os.execv(program, ["memories", "deploy", "slow"])
    arrived, narrowed = b"", False
    while True:
        try:
            piece = os.read(terminal, 65536)
        except OSError:
            break
        arrived += piece
        if not narrowed and re.search(rb"[2-9]\d of 100", arrived):
            fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", 24, 20, 0, 0))
            narrowed = True
    os.waitpid(pid, 0)
    ups = [int(up) for up in re.findall(rb"\x1b\[(\d+)A", arrived)]
    # One or two lines; the two on the screen at that moment, more than 40 columns each, are 3 rows of 20 each.
    assert set(ups) <= {1, 2, 6} and ups.count(6) == 1, ups


def check_plain():
    for arguments, environment in ((["deploy", "slow", "--quiet"], {}), (["deploy", "slow"], {"TERM": "dumb"})):
        text, code = run(arguments, environment=environment)
        assert code == 0 and "\x1b" not in text, text
        assert ("creating" in text) == ("--quiet" not in arguments)


def check_lines_above():
    """A warning stays on the screen, above the region, and nothing of it is lost."""
    text, _ = run(["deploy", "loud"])
    screen = Screen(60)
    screen.feed(text)
    assert "memories: note: an even number of members" in screen.text()
    assert "failed: node/node2: no ?[31mroom?" in screen.text()


def check_interrupt():
    text, code = run(["deploy", "slow"], keys=[(" of 100", INTERRUPT)])
    assert code == 6, code
    assert NOTICE in text and "memories resume consensus-local" in text, text

    text, code = run(["deploy", "stubborn"], keys=[(" of 100", INTERRUPT), (NOTICE, INTERRUPT)])
    assert code == 130, code
    assert "stopped immediately" in text

    text, code = run(["deploy", "slow"], keys=[("creating", INTERRUPT)], environment={"TERM": "dumb"})
    assert code == 6 and NOTICE in text, text

    text, code = run(["deploy", "slow", "--events"], keys=[("{", INTERRUPT)])
    assert code == 6 and NOTICE not in text, text

    text, code = run(["logs", "x", "--follow"], keys=[("first line", INTERRUPT)])
    assert code == 0, code

    text, code = run(["logs", "x", "--follow"], keys=[("first line", INTERRUPT)], environment={"NO_COLOR": "1"})
    assert "\x1b" not in text


def check_autoscale():
    """Decisions and progress are lines on one screen; Ctrl-C ends the loop, and cuts a scaling."""
    text, code = run(["autoscale", "x"], columns=120, keys=[("something else", INTERRUPT)])
    assert code == 0 and "\x1b[J" not in text, (code, text)
    text, code = run(["autoscale", "slow"], 100, keys=[("creating", INTERRUPT)])
    assert code == 6 and "-> 7" in text and "memories resume consensus-local" in text, (code, text)
    text, code = run(["autoscale", "slow", "--once"])
    assert code == 0 and "100 operations in" in text, (code, text)


def check_list():
    """A narrow terminal gets what fits."""
    for columns, last in ((100, "CREATED"), (80, "PROVIDER"), (60, "STATUS")):
        text, code = run(["list"], columns, environment={"NO_COLOR": "1"})
        Screen(columns).feed(text)  # nothing wraps
        headings = text.split("\n")[0].split()
        assert code == 0 and last in headings and "STATUS" in headings, (columns, headings)
        assert ("CREATED" in headings) == (last == "CREATED"), (columns, headings)


def check_folded():
    """A message that does not fit beside its row stands below it."""
    for columns, is_folded in ((130, False), (60, True)):
        text, code = run(["services", "swarm"], columns, environment={"NO_COLOR": "1"})
        Screen(columns).feed(text)  # nothing wraps
        assert code == 0 and "no suitable node" in text, text
        assert ("\n  no suitable node" in text) == is_folded == ("MESSAGE" not in text), text
    text, _ = run(["status", "x"], 44, environment={"NO_COLOR": "1"})
    Screen(44).feed(text)
    assert "\n  no answer" in text, text


def check_services():
    """A wider terminal has more addresses and nodes."""
    for columns, cells in ((160, "100.64.0.13:8000 100.64.0.14:8000  worker-1 worker-2  "),
                           (115, ":8000 +2  worker-1 w"),
                           (90, ":8000 +2  worker-1 +1")):
        text, _ = run(["services", "swarm"], columns, environment={"NO_COLOR": "1"})
        Screen(columns).feed(text)  # nothing wraps
        assert cells in text, text


def check_words():
    """Help and messages fit, and have the words that a pipe gets."""
    for arguments in (["--help"], ["deploy", "--help"], ["logs", "--help"], ["deploy", "several"], ["events", "x"],
                      ["doctor", "local", "--trial", "--yes", "--report", os.devnull]):
        piped = subprocess.run([program] + arguments, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        for columns in (44, 80):
            screen = Screen(columns)
            screen.feed(run(arguments, columns)[0])  # nothing wraps
            assert sorted(screen.text().split()) == sorted(piped.stdout.split()), screen.text()
    text, _ = run(["deploy", "unhealed"], 40)
    assert "replace it with:\r\n    memories heal consensus-local-20260225-123456\r\n" in text, text


def check_results():
    """What would mislead a person is left to pipes."""
    for arguments, expected in ((["stop", "x"], "Stopped deployment consensus-local-20260225-123456\r\n"),
                                (["start", "x"], "-123456: running\r\n"),
                                (["status", "alone"], " consensus-local-20260225-123456\r\n"),
                                (["plan", "x"], "-123456: no changes\r\n"),
                                (["plan", "swarm"], "-123456:\r\nchange service web: image")):
        text, code = run(arguments, 80)
        assert code == 0 and expected in text, text


def screen_of(arguments, environment=None):
    screen = Screen(80)
    screen.feed(run(arguments, 80, 24, environment=environment)[0])
    return screen.text()


def check_steps():
    """The cause of a usual wait is shown only if the command fails. A rollback is one step."""
    for environment in {}, {"TERM": "dumb"}:
        text, _ = run(["deploy", "starting"], 80, environment=environment)
        assert "waiting for node1" in text and "refused" not in text, text
        text, _ = run(["deploy", "given-up"], 80, environment=environment)
        assert "last status: waiting for node1: Connection refused" in text, text
    assert "refused" in run(["deploy", "starting", "--verbose"], 80)[0]
    text = screen_of(["deploy", "starting"])
    assert re.match(r"✓ waiting until it is healthy +\d+\.\d s\nFinished in ", text), text
    text = screen_of(["deploy", "undone"])
    assert re.fullmatch(r"change size: 1 -> 2\n✗ waiting until it is healthy +failed after .*\n"
                        r"✓ rolling back to release 1 .*\n\nmemories: web has exited\n  │ no module named stripe\n",
                        text), text


def status_screen(**fields):
    status = {"deployment_id": "shop-1", "status": "running", "members": [{"name": "node1", "healthy": True}], **fields}
    return screen_of(["status", "x"], {"FAKE_STATUS": json.dumps(status)})


def check_status_fits():
    """A large site that works has at most 15 lines."""
    programs = [{"name": f"worker{i}", "state": "running", "up_ms": 5000} for i in range(6)]
    names = [{"name": f"{i}.example.org", "status": "valid", "valid_until": f"2030-0{i}-01T00:00:00Z"} for i in (3, 2)]
    text = status_screen(
        client_endpoints=["https://2.example.org"], node_programs=programs, sites=[{"by_name": names}],
        current_release={"number": 3, "actor": "ann", "git": {"commit": "1a2b3c4d5e", "dirty": True}},
        jobs=[{"name": f"job{i}", "state": "scheduled"} for i in range(5)],
        health_conditions=[{"part": part, "state": "ok"} for part in ("database", "cache")],
        archive={"address": "s3://teas/shop", "lags": False, "until": "2026-02-25T12:00:00Z", "at_risk_s": 12},
        space=[{"node": "node1", "path": path, "size_bytes": 8 << 30, "free_bytes": 1 << 30, "used_percent": used}
               for path, used in (("/", 20), ("/data", 80))],
        node_memory=[{"node": "node1", "size_bytes": 4 << 30, "available_bytes": 1 << 30}])
    assert len(text.splitlines()) <= 15, text
    for expected in ("commit 1a2b3c4-dirty", "worker5", "job4", "Cache:       healthy", "s3://teas/shop is 12s behind",
                     "2.example.org and 1 more, until 2030-02-01", "80 % used", "75 % used"):
        assert expected in text, text


def check_status_hides_nothing():
    """Each problem is shown once, and what has not reported is unknown."""
    text = status_screen(
        status="degraded", message="web keeps exiting", warnings=["low disk space"], alerts=[{"message": "cpu is high"}],
        members=[{"name": "node1", "healthy": False, "message": "no response"}], hung=["balancer"],
        health_conditions=[{"part": "service", "state": "degraded", "message": "web keeps exiting"},
                           {"part": "data", "state": "degraded", "message": "files are lost"}],
        node_programs=[{"name": "web", "state": "running", "short_runs": 3}, {"name": "worker", "state": "unknown"},
                       {"name": "memories-database", "state": "unknown"},
                       {"name": "memories-gateway", "state": "failed"}],
        jobs=[{"name": "clean", "state": "scheduled", "last": {"result": "failed"}}],
        sites=[{"by_name": [{"name": "example.org", "status": "expired"}]}], archive={"address": "s3://teas"},
        space=[{"node": "node1", "message": "unknown"}], not_backed_up=["/srv (node1)"])
    for expected in ("web keeps exiting", "low disk space", "cpu is high", "no response", "files are lost", "balancer",
                     "keeps exiting: web", "unknown: worker", "failed: memories-gateway", "failed: clean",
                     "expired: example.org", "unknown: s3://teas", "missing for /srv", "Database:    unknown",
                     "Disk:        unknown", "Memory:      unknown"):
        assert text.count(expected) == 1, (expected, text)
    assert "healthy" not in text, text


def check_status_of_used_database():
    """The node's service only forwards connections to the cluster."""
    text = status_screen(node_programs=[{"name": "memories-database", "state": "running"}], uses=[{"name": "db"}],
                         health_conditions=[{"part": "uses", "state": "ok"}])
    assert "Uses:        healthy: db" in text and "Database:" not in text, text


def check_status_misleads_nobody():
    """Updates also restart a program, and a job's time may have passed."""
    text = status_screen(node_programs=[{"name": "worker", "state": "running", "up_ms": 5000, "restarts": 2},
                                        {"name": "mailer", "state": "running", "short_runs": 3, "restarts": 4}],
                         jobs=[{"name": "clean", "state": "scheduled", "next": "2020-01-01T00:00:00Z"}])
    for expected in ("worker, up 5s\n", "mailer, 4 restarts", "clean, next run was due "):
        assert expected in text, (expected, text)


def check_bar():
    """Work that goes on after the last operation has neither a full bar nor a full count."""
    text, _ = run(["deploy", "looping"], 80)
    assert "━" in text and "━" * 20 not in text and "4 of 4" not in text, text


def check_delete():
    """A person is asked, however the deployment is named; a script only if it gives the beginning of an id."""
    for word, typed, expected, words in (("consensus-l", b"n\n", 1, "nothing was deleted"),
                                         ("consensus-local-20260225-123456", b"\n", 1, "nothing was deleted"),
                                         ("größe", b"y\n", 0, "Deleted deployment")):
        text, code = run(["delete", word], 200, keys=[("[y/N]", typed)], shell=TYPED)
        assert code == expected and words in text and "delete consensus-local-20260225-123456 (gr" in text, (code, text)
        assert "passphrase" in text, text
    text, code = run(["delete", "größe", "stand"], 200, keys=[("[y/N]", b"y\n"), ("[y/N]", b"n\n")], shell=TYPED)
    assert code == 1 and "Deleted" not in text, text
    for arguments, expected in ((["größe", "-y"], 0), (["größe", "--json"], 0), (["missing"], 4)):
        text, code = run(["delete"] + arguments, shell=TYPED)
        assert code == expected and "[y/N]" not in text, (code, text)
    for shell in SCRIPT, None:
        text, code = run(["delete", "größe"], shell=shell)
        assert code == 0 and "[y/N]" not in text, (code, text)
        assert run(["delete", "consensus-l"], 200, keys=[("[y/N]", b"n\n")], shell=shell)[1] == 1


def check_backup():
    """A person is asked before a file with content is replaced."""
    with tempfile.NamedTemporaryFile(buffering=0) as file:
        assert run(["backup", "x", file.name], shell=TYPED)[1] == 0
        file.write(b"older")
        for typed, expected, words in ((b"n\n", 1, "no backup was made"), (b"y\n", 0, "Bytes: 7")):
            text, code = run(["backup", "x", file.name], 200, keys=[("[y/N]", typed)], shell=TYPED)
            assert code == expected and words in text and f"replace {file.name}" in text, (code, text)
        assert run(["backup", "x", file.name, "--yes"], shell=TYPED)[1] == 0
        assert run(["backup", "x", file.name], shell=SCRIPT)[1] == 0


def check_heal():
    """A person is asked before a node is replaced that has the only copy of data."""
    for typed, expected, words in ((b"\n", 1, "nothing was replaced"), (b"yes\n", 0, "Healed deployment")):
        text, code = run(["heal", "x", "--node", "worker-1"], 200, keys=[("[y/N]", typed)])
        assert code == expected and words in text and "on worker-1 will be deleted: the volume db" in text, text
    for arguments in (["--node", "worker-1", "--yes"], ["--node", "worker-2"], []):
        text, code = run(["heal", "x"] + arguments)
        assert code == 0 and "[y/N]" not in text, (code, text)


def check_signal():
    """SIGTERM is Ctrl-C; ignored signals stay ignored."""
    for number, before, expected in ((signal.SIGTERM, signal.SIG_DFL, 6), (signal.SIGHUP, signal.SIG_IGN, 0)):
        output, child_output = os.pipe()
        pid = os.fork()
        if pid == 0:
            signal.signal(number, before)
            if expected:
                os.environ["FAKE_HOLD"] = "1"  # until the signal has arrived
            os.dup2(child_output, 2)
            os.execv(program, ["memories", "deploy", "slow"])
        os.close(child_output)
        os.read(output, 1)  # it works now
        os.kill(pid, number)
        while os.read(output, 4096):
            pass
        code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
        assert code == expected, (number, code)


for check in (check_region, check_narrowed, check_plain, check_lines_above, check_interrupt, check_autoscale,
              check_list, check_folded, check_services, check_words, check_results, check_steps,
              check_status_fits, check_status_hides_nothing, check_status_of_used_database,
              check_status_misleads_nobody, check_bar, check_delete, check_backup, check_heal, check_signal):
    check()
    print(f"ok: {check.__name__}")
