"""`updater.py enter ENTRY COMMAND…`: runs a command in an image with crun or runc, and stands for it to its supervisor.

`podman run` would move the program out of its service's unit, and keep a large process beside it. This one passes
signals on, and ends when and as the program does. It starts as root, or becomes that in a user namespace.
"""
from __future__ import annotations

import fcntl
import json
import os
import re
import resource
import shutil
import signal
import subprocess
import termios
import threading
from contextlib import suppress
from pathlib import Path
from typing import Any, NoReturn

from .base import BLOCK, Refusal, has_hung_up, members_of, parse, read, require, try_to_write, write_fully
from .container_config import as_words, describe_container, describe_program, program_words, web_port
from .container_files import Root, mount_layers, stage_shipped
from .container_network import Network, path_of, tool_variables
from .container_table import await_services, list_members, lock_directory, open_hub, take_number
from .entry import VARIABLES, Entry, Published, has_container_ids, parse_container, read_image_config, tell
from .heap import share_heap, trim_heap
from .kernel import CLONE_NEWNS, CLONE_NEWUSER, MS_NODEV, MS_NOEXEC, MS_NOSUID, MS_RDONLY, MS_REC, MS_SLAVE
from .kernel import PR_SET_CHILD_SUBREAPER, bind, call, mount, set_read_only
from .master import PASSED_ON, end_with
from .processes import Process, identity

STAGE = "stage"  # a tmpfs with the runtime's bundle, which has the secrets
BUNDLE = "/tmp"  # where the runtime finds the stage: a container's root can't enter the node's directories
HYBRID_CGROUPS = "/sys/fs/cgroup/unified"  # crun refuses to start if it sees them, even if it uses none
ENDING_SIGNALS = {signal.SIGINT, signal.SIGQUIT, signal.SIGTERM}


# ---- Namespaces ----

def become_root(users: int | None) -> None:
    """Only containers that share this user namespace can be linked."""
    if users is not None:
        return call("setns", users, CLONE_NEWUSER)

    uid, gid = os.getuid(), os.getgid()
    call("unshare", CLONE_NEWUSER)
    for name, text in {"setgroups": "deny", "uid_map": f"0 {uid} 1", "gid_map": f"0 {gid} 1"}.items():
        Path("/proc/self", name).write_text(text)


def part_mounts(entry: Entry) -> None:
    """A unit sees %c read-only, and hides parts of /proc, which would keep the runtime from mounting another one.

    runc leaves a program in its service's cgroup only if it can't create another one.
    """
    call("unshare", CLONE_NEWNS)
    mount("none", "/", "", MS_REC | MS_SLAVE)
    with suppress(OSError):
        mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC)
    for path in re.findall(r"(?m)^\S+ (/sys/\S+) cgroup2? rw", read("/proc/self/mounts")):
        with suppress(OSError):
            set_read_only(path, True)
    if os.path.ismount(HYBRID_CGROUPS):
        mount("memories", HYBRID_CGROUPS, "tmpfs", MS_RDONLY)

    bind(entry.layers, entry.layers)
    set_read_only(entry.layers, False)
    os.chdir(entry.table)
    os.makedirs(STAGE, exist_ok=True)
    mount("memories", STAGE, "tmpfs", MS_NOSUID | MS_NODEV, "mode=711")


# ---- The program's streams ----

def copy_stream(source: int, target: int) -> threading.Thread:
    """Ends the target when the source ends, and the source when nobody reads. A full disk must not stop a program."""
    def copy() -> None:
        with suppress(OSError):
            while (block := os.read(source, BLOCK)) and not has_hung_up(target):
                write_fully(target, block)
        os.close(source)
        os.close(target)

    thread = threading.Thread(target=copy, daemon=True)
    thread.start()
    return thread


def open_pipe() -> tuple[int, int]:
    """Programs open /dev/stdout by its name, under any user. And the runtime gives its streams to the first one."""
    ends = os.pipe()
    os.fchmod(ends[0], 0o666)
    return ends


class Run:
    def __init__(self, entry: Entry, command: list[str], variables: dict[str, str]) -> None:
        self.config = read_image_config(entry.image)
        self.entry, self.variables = entry, variables
        self.command, self.words = command, program_words(entry, self.config, command)
        self.is_root, self.has_ids = not os.getuid(), bool(entry.container) and has_container_ids()
        self.has_terminal = os.isatty(0) and os.isatty(1)

        self.layers = os.path.relpath(entry.layers, entry.table)  # BUNDLE may cover both
        self.number = 0
        self.guard: subprocess.Popen[bytes] | None = None
        self.network: Network | None = None
        self.slirp: subprocess.Popen[bytes] | None = None
        self.outputs: list[threading.Thread] = []
        self.is_stopping = False

    def own_file(self, name: str) -> str:
        return f"{self.number}/{name}"

    # ---- The setup ----

    def join_others(self) -> None:
        """One container at a time."""
        lock = lock_directory(".")
        members = list_members()
        hub, users = open_hub(members) or (None, None)
        if not self.is_root:
            become_root(users)
        part_mounts(self.entry)

        self.number, self.guard = take_number(members, self.layers)
        if self.entry.is_service:
            try_to_write(self.own_file("name"), self.entry.service.encode())

        if self.entry.container:
            self.network = Network(self.entry, self.number, self.has_ids)
            self.network.join(hub, members)
            Path(self.own_file("hub")).write_text(f"{os.getpid()} {self.network.hub}")
        os.close(lock)

    def open_ports(self, network: Network) -> None:
        container = self.entry.container
        assert container
        ports, web = list(container.published), web_port(container, self.config) if container.serves_web else 0
        if web:
            ports.append(Published(int(self.variables["PORT"]), web))
            self.variables["PORT"] = str(web)

        network.reach_node()
        if self.entry.is_service:
            network.publish(ports, lambda: try_to_write(self.own_file("ready"), self.entry.service.encode()))

    def describe(self) -> dict[str, Any]:
        root, network = Root(self.entry, self.config, self.has_ids, self.is_root), self.network
        is_on_disk = mount_layers(self.entry, f"{self.layers}/{self.number}", STAGE + "/root", self.is_root)
        place = f"{self.entry.layers}/{self.number}" if is_on_disk else f"/proc/{os.getpid()}/root{BUNDLE}"
        with suppress(OSError):
            os.symlink(place + "/upper", self.own_file("layer"))

        copied = {path: read(path) for path in ("/etc/resolv.conf", "/etc/hosts") if os.path.exists(path)}
        root.furnish(STAGE + "/root", network.files() if network else copied)

        needs_shell = (as_words(self.command) if network else self.command)[0] == "sh"
        require(root.has_shell or not needs_shell,
                "can't execute sh in the image; without a shell, write the command as a list of words")
        if not network:
            bounding = int(re.findall(r"CapBnd:\s*(\w+)", read("/proc/self/status"))[0], 16)
            return describe_program(root, self.words, self.variables, self.has_terminal, bounding)

        shipped = {path: f"{BUNDLE}/{name}" for path, name in stage_shipped(self.entry, STAGE, root.owner).items()}
        self.slirp = network.lead_outside()
        self.open_ports(network)
        return describe_container(root, self.words, {"HOSTNAME": network.hostname, **self.variables},
                                  self.has_terminal, shipped, path_of(network.namespace), network.hostname)

    # ---- The program ----

    def open_streams(self) -> list[int]:
        """The program's ends."""
        source, sink = open_pipe()
        copy_stream(os.dup(0), sink)
        ends = [source]
        for output in [1] if os.path.sameopenfile(1, 2) else [1, 2]:
            source, sink = open_pipe()
            self.outputs.append(copy_stream(source, os.dup(output)))
            ends.append(sink)
        return [*ends, ends[-1]][:3]

    def start(self, document: dict[str, Any]) -> int:
        """Returns the child that stands for the program: itself, or on a terminal the runtime, which relays that."""
        places = tool_variables()["PATH"]
        runtime = shutil.which("crun", path=places) or shutil.which("runc", path=places) or ""
        require(runtime, "the node has neither crun nor runc; add the package crun")
        with open(os.open(STAGE + "/config.json", os.O_WRONLY | os.O_CREAT, 0o600), "w") as file:
            json.dump(document, file)
        bind(STAGE, BUNDLE)

        pid_file = path_of(os.open(str(self.number), os.O_PATH)) + "/pid"
        words = [runtime, "--cgroup-manager=disabled" if runtime.endswith("crun") else "--rootless=true",
                 "--root", BUNDLE + "/state", "run", "--bundle", BUNDLE, "--no-new-keyring", "--pid-file", pid_file,
                 *["--detach"] * (not self.has_terminal), "container"]
        ends = [] if self.has_terminal else self.open_streams()
        call("prctl", PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
        child = os.posix_spawn(runtime, words, tool_variables(), setsigmask=(),
                               setsigdef=(signal.SIGPIPE, signal.SIGXFSZ),
                               file_actions=[(os.POSIX_SPAWN_DUP2, end, number) for number, end in enumerate(ends)])
        for end in set(ends):
            os.close(end)
        if self.has_terminal:
            return child

        require(not os.waitpid(child, 0)[1], f"can't execute {self.words[0]} in the image")
        pid = int(read(self.own_file("pid")))
        try_to_write(self.own_file("process"), json.dumps(Process(pid, identity(pid)), default=members_of).encode())
        return pid

    def resize_terminal(self) -> None:
        """Some versions of crun leave this undone."""
        pid = int(read(self.own_file("pid")))
        terminal = os.open(f"/proc/{pid}/fd/0", os.O_RDWR | os.O_NOCTTY | os.O_NONBLOCK)
        try:
            fcntl.ioctl(terminal, termios.TIOCSWINSZ, fcntl.ioctl(0, termios.TIOCGWINSZ, bytes(8)))
        finally:
            os.close(terminal)

    def stop_signal(self) -> int:
        name = str(self.config.get("StopSignal") or "TERM").upper().removeprefix("SIG")
        if name.startswith("RTMIN+") and name[6:].isdigit():
            return signal.SIGRTMIN + int(name[6:])
        return int(name) if name.isdigit() else signal.Signals.__members__.get("SIG" + name, signal.SIGTERM)

    def pass_on(self, child: int, event: signal.struct_siginfo) -> None:
        number = event.si_signo
        self.is_stopping |= number in ENDING_SIGNALS
        if self.has_terminal:
            return self.resize_terminal() if number == signal.SIGWINCH else os.kill(child, number)

        if not self.entry.container:  # systemd signals all processes of such a unit itself.
            if not self.entry.has_systemd or event.si_pid != 1:
                os.killpg(child, number)
            return

        # The kernel keeps from a container's first process the signals that it does not handle. A shell handles none.
        number = self.stop_signal() if number == signal.SIGTERM else number
        masks = re.findall(r"Sig(?:Blk|Cgt):\s*(\w+)", read(f"/proc/{child}/status"))
        is_handled = any(int(mask, 16) >> number - 1 & 1 for mask in masks)
        os.kill(child if is_handled else -child, number)

        is_alone = not read(f"/proc/{child}/task/{child}/children")
        if not is_handled and is_alone and not self.entry.is_service and event.si_signo in ENDING_SIGNALS:
            os.kill(child, signal.SIGKILL)

    def watch(self, child: int) -> int:
        """Returns the exit code. The child is not reaped, so no other process gets its number before the guard ends."""
        while True:
            while end := os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT):
                if end.si_pid == child:
                    return end.si_status if end.si_code == os.CLD_EXITED else -end.si_status

                os.waitpid(end.si_pid, 0)
                if self.slirp and end.si_pid == self.slirp.pid:
                    tell("slirp4netns has exited, so the container is stopped")
                    os.kill(os.getpid(), signal.SIGTERM)

            event = signal.sigwaitinfo({*PASSED_ON, signal.SIGCHLD})
            if event.si_signo != signal.SIGCHLD:
                with suppress(OSError, ValueError):
                    self.pass_on(child, event)

    def finish(self) -> None:
        """At a stop, npm and sh end before their children do. These have their time while they keep the output open."""
        for thread in self.outputs if self.is_stopping else []:
            thread.join()
        if self.network:
            self.network.leave()
        if self.guard:
            self.guard.communicate()
        for thread in self.outputs:
            thread.join(None if self.entry.container else 1)  # A daemon that has left the group may keep it open.

    def execute(self) -> int:
        os.makedirs(self.entry.table, 0o700, exist_ok=True)
        os.chdir(self.entry.table)
        await_services(self.entry.container.depends_on if self.entry.container else [])

        signal.pthread_sigmask(signal.SIG_BLOCK, {*PASSED_ON, signal.SIGCHLD})
        most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        if self.entry.container:
            resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))

        try:
            self.join_others()
            document = self.describe()
            if early := signal.sigpending() & ENDING_SIGNALS:
                return -int(early.pop())

            child = self.start(document)
            trim_heap()
            return self.watch(child)
        finally:
            self.finish()


def enter(text: str, *command: str) -> NoReturn:
    share_heap()
    document = json.loads(text)
    entry = parse(Entry, document, container=parse_container(document.get("container")))
    variables = json.loads(os.environ[VARIABLES])
    variables.update({name: os.environ[name] for name in ("PORT", "TERM") if name in os.environ})  # of master, runner

    try:
        end_with(Run(entry, list(command), variables).execute())
    except Refusal as refusal:
        problem = refusal.message
    except OSError as error:
        problem = f"can't enter the image: {error}"
        if isinstance(error, PermissionError) and entry.uid:
            problem += ". That needs root, or else user namespaces and Linux 5.11"

    tell(problem)
    os._exit(1)
