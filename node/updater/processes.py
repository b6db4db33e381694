"""Hands the launchers their programs, ends those that are outdated, and runs commands."""
import json
import marshal
import os
import re
import select
import signal
import socket
import struct
import subprocess
import threading
import time
from contextlib import suppress
from typing import Any, Callable

from .accounts import accounts, groups_of, owners
from .database import await_database, database_output, give_database
from .node import BLOCK, DATA, DATABASE, IS_LOCAL, SHIPPING, USERS, Refusal, has_systemd, read, spawn, stem

# A log is no terminal, so Python would keep what is printed in a buffer. No program is restarted for these variables.
DEFAULTS = {"PYTHONUNBUFFERED": "1"}
KEEPER = SHIPPING + "/keeper.py"

change = threading.Condition()  # guards the next two, and tells of their changes
programs: dict[str, Any] = {}  # what each launcher gets, see programs_of
running: dict[str, Any] = {}  # the program that each service has started last; "" is a command


def is_bootstrap_at_work() -> bool:
    return has_systemd() and subprocess.run(["systemctl", "is-active", f"{stem()}-bootstrap.service"],
                                            stdout=subprocess.PIPE).stdout == b"activating\n"


def open_process(pid: int) -> Any:
    """A pidfd as a file. A Python that was built for old systems, as conda's is, has no function for it."""
    if hasattr(os, "pidfd_open"):
        return open(os.pidfd_open(pid))
    import ctypes
    return open(ctypes.CDLL(None).syscall(434, pid, 0))


def identity(pid: int) -> Any:
    """A process's user, start time and boot, or None if it has ended.

    /proc may belong to another namespace, in which the process has another number. A pidfd tells which.
    """
    with suppress(OSError, IndexError, ValueError), open_process(pid) as handle:
        path = "/proc/" + re.findall(r"\nPid:\s(\d+)", read(f"/proc/self/fdinfo/{handle.fileno()}"))[0]
        result = [int(re.findall(r"\nUid:\s(\d+)", read(path + "/status"))[0]),
                  read(path + "/stat").rpartition(")")[2].split()[19], read("/proc/sys/kernel/random/boot_id")]
        return None if select.select([handle], [], [], 0)[0] else result
    return None


def is_alive(process: Any) -> bool:
    """A program of root may change its user."""
    now = identity(process["pid"])
    return bool(now and now[1:] == process["identity"][1:])


def send_signal(process: Any, number: int) -> None:
    """As the supervisors do, it signals the whole group of a process that leads one."""
    pid = process["pid"]
    with suppress(OSError):
        if is_alive(process):
            os.kill(-pid if os.getpgid(pid) == pid else pid, number)


def stop_signal(program: Any) -> int:
    return signal.Signals[program.get("stop_signal", "SIGTERM")]


def stop_timeout_s(program: Any) -> float:
    return float(program.get("stop_timeout_ms", 5000 if IS_LOCAL else 90000)) / 1000


def try_to_write(name: str, content: bytes) -> None:
    """A full disk must not keep a program from starting."""
    with suppress(OSError):
        with open(name + ".new", "wb") as file:
            file.write(content)
        os.rename(name + ".new", name)


def note(name: str, process: Any) -> None:
    """The file is for a receiver that is restarted."""
    with change:
        running[name] = process
        change.notify_all()
        try_to_write("running.json", json.dumps(running).encode())


def launch_command(program: Any) -> Any:
    """A launcher stays in the data directory."""
    if "directory" not in program:
        return program["command"]
    return ["/bin/sh", "-c", 'cd "$1" && shift && exec "$@"', "memories", program["directory"], *program["command"]]


def launch_of(program: Any) -> Any:
    """The command and the variables. A service that overlaps becomes a keeper, which asks for them itself."""
    if "ports" in program:
        supervisor = "systemd" if has_systemd() else "other"
        return ["python3", "-I", "-S", KEEPER, "run-versions", f"{SHIPPING}/{program['name']}.keeper", supervisor], {}
    return launch_command(program), {**DEFAULTS, **program["environment"]}


def serve_launcher(name: str, listener: socket.socket) -> None:
    while True:
        with suppress(OSError), listener.accept()[0] as connection:
            pid, uid, _ = struct.unpack("iII", connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))
            with change:
                change.wait_for(lambda: name in programs)
                program, who = programs[name], identity(pid)
                if not who or who[0] != uid:  # The launcher has ended, and its number may be another's.
                    continue
                note(name, {"pid": pid, "identity": who, "stamp": program["stamp"], "tree": program["tree"]})
            if name == DATABASE:
                give_database()
            elif program.get("stops_before") == DATABASE:
                await_database(lambda: is_alive(running[name]))
            connection.settimeout(10)
            connection.sendall(marshal.dumps(launch_of(program)))


def give_sockets() -> None:
    """Each service has a socket that only its account, and root, may open."""
    for name, account in accounts.items():
        os.chown(f"{SHIPPING}/{name}.socket", account.pw_uid, -1)


def listen_at(name: str) -> socket.socket:
    directory = os.open(SHIPPING, os.O_PATH)  # A socket's path may have only 107 bytes.
    path, listener = f"/proc/self/fd/{directory}/{name}", socket.socket(socket.AF_UNIX)
    with suppress(FileNotFoundError):
        os.unlink(path)
    listener.bind(path)
    os.chmod(path, 0o600)
    os.close(directory)
    listener.listen()
    return listener


def listen_for_launchers() -> None:
    for name in USERS:
        spawn(serve_launcher, name, listen_at(name + ".socket"))
    give_sockets()


def offer(wanted: dict[str, Any]) -> dict[str, Any]:
    """From now on the launchers get these programs. Returns the services that have to start, with their processes."""
    with change:
        programs.clear()
        programs.update(wanted)
        change.notify_all()
        try_to_write("variables", marshal.dumps({name: program["environment"] for name, program in wanted.items()}))
        return {name: running.get(name) for name in USERS if not is_current(name)}


def is_current(name: str) -> bool:
    return bool(running.get(name, {}).get("stamp") == programs.get(name, {}).get("stamp"))


def restart(outdated: dict[str, Any]) -> dict[str, list[str]]:
    """Ends the outdated programs at the same time, and waits until their supervisors have started the new ones."""
    now, waits = time.monotonic(), {}
    for name, process in outdated.items():
        program = programs.get(name, {})
        kill_at = now + stop_timeout_s(program)
        # A restart that systemd is asked for does not count as a crash, and does not wait for the pause after one.
        if process and has_systemd() and not subprocess.call(
                ["systemctl", "restart", "--no-block", f"{stem()}-{name}.service"]):
            waits[name] = kill_at, 15
            continue
        if process and program.get("restart", "always") != "always":
            continue
        is_up = process and is_alive(process)
        waits[name] = kill_at, 15 if is_up else 3
        if is_up:
            send_signal(process, stop_signal(program))
    ended = dict.fromkeys(waits, now)
    while waits:
        time.sleep(0.01)
        now = time.monotonic()
        for name, (kill_at, patience) in list(waits.items()):
            process = outdated[name]
            if process and is_alive(process) and now < kill_at + 15:
                ended[name] = now
                if now > kill_at:
                    send_signal(process, signal.SIGKILL)
            elif name not in programs or is_current(name) or now > ended[name] + patience:
                del waits[name]
    names = [name for name in outdated if name in programs]
    left = [name for name in names if outdated[name] and not is_current(name)]
    return {"restarted": [name for name in names if name not in left], "needs_restart": left}


def start_database(wanted: dict[str, Any]) -> None:
    """Waits until it answers, however long it takes to load a backup; but not if it keeps ending."""
    if DATABASE not in wanted:
        return
    offer({**programs, DATABASE: wanted[DATABASE]})
    seen, alive_at = set(), time.monotonic()

    def goes_on() -> bool:
        nonlocal alive_at
        if process := running.get(DATABASE):
            seen.add(process["pid"])
            alive_at = time.monotonic() if is_alive(process) else alive_at
        return len(seen) < 4 and time.monotonic() < alive_at + 40

    if not await_database(goes_on):
        raise Refusal(422, "the database does not start", output=database_output())


def in_place_of(service: str) -> tuple[dict[str, Any], dict[str, str]]:
    """The options for Popen, and the basic variables, of a command under this service's account; "" is root."""
    options: dict[str, Any] = {}
    variables = {**os.environ, **DEFAULTS}
    if account := accounts.get(service):
        options = {"user": account.pw_uid, "group": account.pw_gid, "umask": 2 if owners()[1:] else -1,
                   "extra_groups": groups_of(account)}
        variables.update(USER=account.pw_name, LOGNAME=account.pw_name, HOME=DATA)
    elif accounts and not service:  # Root must not read its dot files from a directory of the services.
        variables["HOME"] = os.path.abspath("incoming")
    return options, variables


def run(what: str, command: list[str], timeout_s: float, directory: str = DATA, environment: Any = None,
        service: str = "", on_note: Callable[[str], None] = lambda text: None) -> None:
    """Runs a command as root, or in the place of a service. Its output goes to the receiver's log.

    on_note gets what it says of its progress, as node/scripts/install_haproxy.sh does.
    """
    options, variables = in_place_of(service)
    output = b""
    try:
        child = subprocess.Popen(command, cwd=directory, env={**variables, **(environment or {})}, bufsize=0,
                                 stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True, **options)
    except OSError as error:
        raise Refusal(422, f"{what}: can't execute {command[0]}: {error.strerror}")
    pipe: Any = child.stdout
    with child, open_process(child.pid) as end:
        note("", {"pid": child.pid, "identity": identity(child.pid) or [], "tree": ""})
        deadline, watched, ready = time.monotonic() + timeout_s, [pipe, end], []
        while end not in ready and (left := deadline - time.monotonic()) > 0:
            ready = select.select(watched, [], [], left)[0]
            if pipe in ready:
                block = pipe.read(BLOCK)
                watched = watched if block else [end]
                output = (output + block)[-4096:]
                if notes := re.findall(rb"(?m)^memories note: ([ -~]{1,200})", output):
                    on_note(notes[-1].decode())
                with suppress(OSError):
                    os.write(1, block)
        if service or end not in ready:  # Until the wait, no other group can have this number.
            os.killpg(child.pid, signal.SIGKILL)
    code = child.returncode
    if code:
        why = f"did not end within {timeout_s} s" if end not in ready else (
            f"failed with exit code {code}" if code > 0 else f"ended with signal {-code}")
        raise Refusal(422, f"{what} {why}", output="\n".join(output.decode(errors="replace").splitlines()[-20:]))
