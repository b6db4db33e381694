"""The machines of provider-literal.c: namespaces in which a bootstrap runs as the pages of an ABI have told it.

    machine.py start|stop|destroy DIRECTORY
    machine.py enter DIRECTORY SERVICE PROGRAM…

Wherever those pages were silent, it takes the choice that is worst for a topology:

- programs start in a directory that is none of the node's, with umask 077, and without PATH, HOME and LANG
- %d and %l don't exist, and a file without a mode is closed
- the host name is not the node's
- services start in reverse order, and members that came with a later ABI are ignored
- the public address is an interface of its own, at which only the bootstrap's `ports` can be reached

The caller's network has the bridges `private` and `public`. The machine sees its DIRECTORY as /srv.
"""
import fcntl
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

PATH = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
PLACES = {"c": "/srv/configuration", "d": "/srv/data", "l": "/srv/logs", "%": "%"}
ELSEWHERE = "/srv/elsewhere"
GROUP = "memories"
# As in tests/environment: etcd and dockerd take less processor time.
VARIABLES = {"GOGC": "400", "GOMAXPROCS": "1"}

os.environ["PATH"] = PATH
os.chdir(sys.argv[2])
MACHINE = json.loads(Path("machine.json").read_text())
MINOR, OUTPUTS, BOOTSTRAP = MACHINE["minor"], MACHINE["outputs"], MACHINE["inputs"]["bootstrap"]
IS_ISOLATED = MACHINE["inputs"]["isolated"]
SERVICES = BOOTSTRAP.get("services") or []
NUMBER = int(OUTPUTS["address"].rpartition(".")[2])
BRIDGES = {"private": OUTPUTS["private_address"], "public": OUTPUTS["address"]}


def run(*words: str, text: str = "") -> None:
    subprocess.run(words, input=text, text=True, check=True)


def expand(text: str) -> str:
    return re.sub("%([cdl%])", lambda match: PLACES[match[1]], text)


def member(item: dict[str, Any], name: str, since_minor: int) -> Any:
    return item.get(name) if MINOR >= since_minor else None


def variables_of(service: dict[str, Any]) -> dict[str, str]:
    return VARIABLES | {name: expand(value) for name, value in (service.get("environment") or {}).items()}


def words_of(command: list[str]) -> list[str]:
    program, *arguments = map(expand, command)
    return [shutil.which(program) or program, *arguments]


# ---- The machine ----

def hierarchies() -> list[list[str]]:
    """The mount point, type and options of each hierarchy of cgroups. Only Docker Engines need them."""
    mounts = [line.split()[1:4] for line in Path("/proc/self/mounts").read_text().splitlines()]
    return [mount for mount in mounts if IS_ISOLATED and mount[1] in ("cgroup", "cgroup2")]


def join_cgroups() -> None:
    """The machine's cgroups lie below the caller's."""
    own = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())
    for point, kind, options in hierarchies():
        key = "" if kind == "cgroup2" else next(key for key in own if key.split(",")[0] in options.split(","))
        group = Path(point + own[key], "literal-" + OUTPUTS["instance_id"])
        group.mkdir(exist_ok=True)
        with open("cgroups", "a") as record:
            print(group, file=record)
        for name in ["cpuset.cpus", "cpuset.mems"] * ("cpuset" in key):
            (group / name).write_text((group.parent / name).read_text())
        (group / "cgroup.procs").write_text("0")


def remove_cgroups() -> None:
    with suppress(FileNotFoundError):
        for group in Path("cgroups").read_text().splitlines():
            for directory, _, _ in os.walk(group, topdown=False):
                while Path(directory, "cgroup.procs").read_text():  # killed processes take a moment to end
                    time.sleep(0.05)
                os.rmdir(directory)
        os.unlink("cgroups")


def mount_system() -> None:
    cgroups = hierarchies()
    os.chmod(".", 0o755)
    run("mount", "--bind", "--no-canonicalize", ".", "/srv")
    os.chdir("/srv")
    for directory in "/etc", "/var/lib":
        upper, work = f"/srv/upper{directory}", f"/srv/work{directory}"
        os.makedirs(upper, exist_ok=True)
        os.makedirs(work, exist_ok=True)
        run("mount", "-t", "overlay", "-o", f"lowerdir={directory},upperdir={upper},workdir={work}", "none", directory)
    for directory in "/usr/local", *(BOOTSTRAP.get("private_directories") or []):
        os.makedirs("/srv/own" + directory, exist_ok=True)
        os.makedirs(directory, exist_ok=True)
        run("mount", "--bind", "/srv/own" + directory, directory)
    for directory, kind in ("/run", "tmpfs"), ("/tmp", "tmpfs"), ("/dev/shm", "tmpfs"), ("/proc", "proc"):
        run("mount", "-t", kind, "none", directory)
    if cgroups:
        run("umount", "--lazy", "/sys")
        run("mount", "-t", "sysfs", "none", "/sys")
        run("mount", "-t", "tmpfs", "none", "/sys/fs/cgroup")
    for point, kind, options in cgroups:
        os.makedirs(point, exist_ok=True)
        run("mount", "-t", kind, "-o", options, "none", point)


def connect() -> None:
    lines = ["link set lo up"]
    for name, address in BRIDGES.items():
        lines += [f"address add {address}/24 dev {name}", f"link set {name} up"]
    lines.append(f"route add default via {OUTPUTS['address'].rpartition('.')[0]}.1")
    run("ip", "-batch", "-", text="\n".join(lines))
    forwarded = "".join(f"iif public tcp dport {port} dnat to {BRIDGES['private']}\n"
                        for port in BOOTSTRAP.get("ports") or [])
    # The ports that a swarm publishes are no matter of the bootstrap.
    closed = "" if IS_ISOLATED else "iif public ct state new ct status & dnat == 0 reject\n"
    run("nft", "-f", "-", text=f"""table ip literal {{
        chain forwarded {{ type nat hook prerouting priority -110\n{forwarded} }}
        chain closed {{ type filter hook input priority 0\n{closed} }}\n}}""")


# ---- Accounts, since 1.2 ----

def account_of(service: dict[str, Any]) -> str:
    user = member(service, "user", 2) or "root"
    return f"memories-{service['name']}" if user == "own" else user


def sharing_accounts() -> list[str]:
    return [account_of(one) for one in SERVICES if account_of(one) != "root" and not one.get("apart")]


def create_accounts() -> None:
    for service in SERVICES:
        if f"\n{account_of(service)}:" not in "\n" + Path("/etc/passwd").read_text():
            run("groupadd", "--force", "--system", GROUP)
            run("useradd", "--system", *(["--user-group"] if service.get("apart") else ["--gid", GROUP]),
                account_of(service))


def give_file(path: str, file: dict[str, Any]) -> None:
    owners = [account_of(one) for one in SERVICES if one["name"] == member(file, "service", 2)]
    if owners:
        shutil.chown(path, owners[0])
    elif sharing_accounts() and path.startswith(PLACES["c"]):
        shutil.chown(path, group=GROUP)
        os.chmod(path, os.stat(path).st_mode | 0o40)


def give_data() -> None:
    """The other accounts may write what the group may read."""
    if sharing_accounts():
        os.makedirs(PLACES["d"], exist_ok=True)
        os.chmod(PLACES["d"], 0o770)
        run("find", PLACES["d"], "-user", "root", "-perm", "-040", "!", "-type", "l",
            "-exec", "chmod", "g+w", "{}", "+")
        run("chown", "-hR", "--from=root", f"{sharing_accounts()[0]}:{GROUP}", PLACES["d"])


def as_account(service: dict[str, Any]) -> list[str]:
    account = account_of(service)
    if account == "root" or member(service, "starts_as_root", 4):
        return []
    has_low_ports = member(service, "low_ports", 3)
    if has_low_ports is None:
        has_low_ports = not service.get("apart") and min(BOOTSTRAP.get("ports") or [1024]) < 1024
    rights = "+net_bind_service" if has_low_ports else "-all"
    return words_of(["setpriv", "--reuid", account, "--regid", account if service.get("apart") else GROUP,
                     "--clear-groups", f"--inh-caps={rights}", f"--ambient-caps={rights}"])


# ---- The bootstrap ----

def write_files() -> None:
    has_accounts = any(account_of(service) != "root" for service in SERVICES)
    for file in BOOTSTRAP.get("files") or []:
        path = Path(expand(file["path"]))
        os.umask(0o22 if has_accounts else 0o77)
        path.parent.mkdir(parents=True, exist_ok=True)
        os.umask(0o77)
        path.write_text(MACHINE["secrets"][file["secret"]] if file.get("secret") else expand(file.get("content") or ""))
        path.chmod(int(file.get("mode") or "600", 8))
        give_file(str(path), file)


def prepare_node() -> None:
    for package in BOOTSTRAP.get("packages") or []:
        for command in package.get("commands") or []:
            if not shutil.which(command):
                raise FileNotFoundError(f"{command} of the package {package['name']}")
    create_accounts()
    write_files()
    os.makedirs(ELSEWHERE, exist_ok=True)
    os.chmod(ELSEWHERE, 0o777)
    if not os.path.exists("commands-done"):
        for command in BOOTSTRAP.get("commands") or []:
            subprocess.run(words_of(command), cwd=ELSEWHERE, env=VARIABLES, stdin=subprocess.DEVNULL, check=True)
        Path("commands-done").touch()
    give_data()


class Service(threading.Thread):
    def __init__(self, settings: dict[str, Any]) -> None:
        super().__init__()
        self.settings, self.ends, self.lock = settings, threading.Event(), threading.Lock()
        self.process: Any = None

    def run(self) -> None:
        settings, delay_ms = self.settings, self.settings.get("start_delay_ms", 0)
        while not self.ends.wait(delay_ms / 1000):
            with self.lock, open(f"{settings['name']}.log", "ab") as log:
                if self.ends.is_set():
                    return
                self.process = subprocess.Popen(as_account(settings) + words_of(settings["command"]), cwd=ELSEWHERE,
                                                env=variables_of(settings), stdin=subprocess.DEVNULL, stdout=log,
                                                stderr=log, start_new_session=True)
            has_failed, restart = self.process.wait(), settings.get("restart", "always")
            if restart == "never" or restart == "on-failure" and not has_failed:
                return
            delay_ms = settings.get("restart_delay_ms", 100)

    def stop(self) -> None:
        stops_children = member(self.settings, "manages_children", 2) or member(self.settings, "is_container", 5)
        send = os.kill if stops_children else os.killpg
        with self.lock, suppress(ProcessLookupError):
            self.ends.set()
            if self.process:
                send(self.process.pid, signal.Signals[member(self.settings, "stop_signal", 3) or "SIGTERM"])


def shut_down(services: list[Service]) -> None:
    """What is left in the end goes with the namespace."""
    for is_first in True, False:
        batch = [one for one in services if bool(member(one.settings, "stops_before", 2)) == is_first]
        began = time.monotonic()
        for service in batch:
            service.stop()
        for service in batch:
            service.join(began + service.settings.get("stop_timeout_ms", 5000) / 1000 - time.monotonic())


def reap_orphans(services: list[Service]) -> None:
    with suppress(ChildProcessError):
        while ended := os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT):
            if any(one.process and one.process.pid == ended.si_pid for one in services):
                return
            os.waitpid(ended.si_pid, 0)


def boot() -> None:
    """The first process of the machine. It tells `start` its pid, and waits for its interfaces."""
    ends = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: ends.set())
    print(os.readlink("/proc/self"), flush=True)
    sys.stdin.readline()
    os.dup2(2, 1)
    services = [Service(settings) for settings in reversed(SERVICES)]
    try:
        os.umask(0o22)
        mount_system()
        connect()
        os.umask(0o77)
        prepare_node()
    except Exception:
        Path("broken").touch()
        raise
    for service in services:
        service.start()
    while not ends.wait(0.5):
        reap_orphans(services)
    shut_down(services)
    os._exit(0)


# ---- Verbs ----

def try_lock() -> int | None:
    """None while the machine runs."""
    lock = os.open(".", os.O_RDONLY)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return None
    return lock


def start() -> None:
    lock = try_lock()
    if lock is None:
        return
    Path("broken").unlink(missing_ok=True)
    with open("boot.log", "ab") as log:
        machine: Any = subprocess.Popen(
            ["unshare", "--net", "--mount", "--uts", "--ipc", "--cgroup", "--pid", "--kill-child",
             sys.executable, "-IS", __file__, "boot", os.getcwd()],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, env={"PATH": PATH}, pass_fds=[lock],
            start_new_session=True, preexec_fn=join_cgroups)
    pid = int(machine.stdout.readline())
    Path("pid").write_text(str(pid))
    run("ip", "-batch", "-", text="".join(
        f"link add m{pid}-{i} up master {name} type veth peer {name} address 2:0:0:0:{i}:{NUMBER:x} netns {pid}\n"
        for i, name in enumerate(BRIDGES)))
    machine.stdin.close()


def stop(number: int = signal.SIGTERM) -> None:
    if try_lock() is None:
        pid = int(Path("pid").read_text())
        os.kill(pid, number)
        fcntl.flock(os.open(".", os.O_RDONLY), fcntl.LOCK_EX)
        # Closing sockets keep its network alive, which would answer for the next machine of that address.
        for i in range(len(BRIDGES)):
            subprocess.call(["ip", "link", "delete", f"m{pid}-{i}"], env={"PATH": PATH}, stderr=subprocess.DEVNULL)
    remove_cgroups()


def destroy() -> None:
    stop(signal.SIGKILL)
    run("rm", "-rf", os.getcwd())


def enter(service: str, *command: str) -> None:
    variables = variables_of(next((one for one in SERVICES if one["name"] == service), {}))
    words = words_of(["nsenter", "--all", "--target", Path("pid").read_text(), "/usr/bin/env", "-C", ELSEWHERE])
    os.umask(0o77)
    os.execve(words[0], [*words, *command], variables)


verbs: dict[str, Any] = {"start": start, "boot": boot, "stop": stop, "destroy": destroy, "enter": enter}
verbs[sys.argv[1]](*sys.argv[3:])
