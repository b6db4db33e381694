"""The service patroni of a cluster's node.

    launcher.py serve NAME ADDRESS   the service; it begins in the node's data directory
    launcher.py patroni              its child
"""
import fcntl
import json
import os
import signal
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

from .creation import FIRST_STATEMENTS, begin_data, load_dump, seal_data, set_aside, upgrade_data
from .databases import forget_passwords, set_password
from .keeper import Keeper
from .member import KEY, MEMBER, PATRONI, SETTINGS, SUPERSEDED, UPGRADE, Etcd, ask, first_passwords
from .patroni import run_patroni
from .server import FAILURES, LINEAGE, Server, leave_root, move_durably, put_file, run_program, say
from .tuning import DiskGuard, check_parameters

SEED, REFUSAL = Path("../seed"), Path("../refusal")


# ---- Where data come from ----

def load_seed(new: Server) -> None:
    """After a dump, nobody gets in until the orders have brought today's passwords."""
    if not SEED.stat().st_size:
        new.query("CREATE ROLE replicator LOGIN REPLICATION;" + FIRST_STATEMENTS)
        for role, password in first_passwords().items():
            set_password(new, role, password)
        return
    try:
        load_dump(new, SEED, SETTINGS.get("trust_backups", False))
    except FAILURES as failure:
        REFUSAL.write_text(str(failure))
        raise
    forget_passwords(new)


def grow_seed() -> Server:
    """That of an archive is a tar archive of a cluster."""
    with open(SEED, "rb") as seed:
        is_cluster = seed.read(2) == b"./"
    new = MEMBER.beside("new") if is_cluster else begin_data(MEMBER)
    if is_cluster:
        new.remove()
        new.run("sh", "-ec", 'mkdir "$0"; tar -C "$0" -xf "$1"; sync -f "$0"', new.data, SEED)
        return new
    with new.running_alone():
        load_seed(new)
    seal_data(new)
    return new


def use_seed() -> None:
    """Data begin in no other way, so a node that has lost them begins no new ones."""
    if not SEED.exists():
        return
    if not MEMBER.exists():
        move_durably(grow_seed().data, MEMBER.data)
    for path in REFUSAL, Path("../loader.py"), SEED:
        path.unlink(missing_ok=True)


def system_of(server: Server) -> str:
    with suppress(*FAILURES):
        return server.control("Database system identifier")
    return "none"


def upgrade(name: str, etcd: Etcd) -> None:
    """On the primary, whose Patroni has just been killed. Without a synchronous standby on record, none takes over.
    The upgrade counts when etcd has the new system identifier."""
    alone, wanted, former = json.dumps({"leader": name, "sync_standby": None}), etcd.get(UPGRADE), system_of(MEMBER)
    if not etcd.change(PATRONI + "leader", name, {PATRONI + "sync": alone}):
        return
    say(f"upgrading the data to PostgreSQL {wanted}")
    MEMBER.stop(signal.SIGINT)
    try:
        new = upgrade_data(MEMBER)
        (new.data / LINEAGE).write_text(json.dumps({system_of(new): MEMBER.lineages().get(former, former)}))
        new.run("sync", new.data / LINEAGE, new.data)
    except FAILURES as failure:
        etcd.change(UPGRADE, wanted, {UPGRADE: f"failed: {failure}"})
        return
    outcome = {PATRONI + "initialize": system_of(new), SUPERSEDED: former,
               **{PATRONI + key: "" for key in ("leader", "status", "history")}}
    while not etcd.change(PATRONI + "sync", alone, outcome):
        if etcd.refresh() and etcd.get(PATRONI + "sync") != alone:  # a person has promoted another node
            return
        time.sleep(1)


def follow_upgrade(etcd: Etcd) -> None:
    """The primary takes its new data. The others set theirs aside when it runs, and so will clone it."""
    new = MEMBER.beside("new")
    if system_of(new) == etcd.get(PATRONI + "initialize"):
        if MEMBER.exists():
            set_aside(MEMBER)
        move_durably(new.data, MEMBER.data)
    elif system_of(MEMBER) == etcd.get(SUPERSEDED):
        say("waiting for the upgraded primary")
        while not (etcd.refresh() and etcd.get(PATRONI + "leader")):
            time.sleep(0.3)
        set_aside(MEMBER)
    new.remove()


# ---- Serving ----

def supervise(patroni: Any, keeper: Keeper) -> bool:
    """A Patroni that hangs or is cut off must not outlive its lock. It is silent while it starts and stops.
    Returns whether the service has been told to stop."""
    is_stopping = has_answered = False

    def stop(*_: Any) -> None:
        nonlocal is_stopping
        is_stopping = True
        patroni.terminate()

    signal.signal(signal.SIGTERM, stop)
    seen = time.monotonic()
    while patroni.poll() is None and (is_stopping or not keeper.wish):
        status = 200 if is_stopping else ask(keeper.etcd.address, "patroni_port", "GET", "/liveness")[0]
        has_answered |= status == 200
        if (status == 200 or not has_answered) and keeper.etcd.refresh():
            seen = time.monotonic()
        # 503: its loop has stood still for longer than the lock lasts.
        if status == 503 and has_answered or time.monotonic() - seen > SETTINGS["shared"]["ttl"] * 0.6:
            say("ending Patroni, which hangs or is cut off from the majority")
            break
        with suppress(*FAILURES, ValueError):
            if has_answered and not is_stopping and keeper.write_configuration():
                patroni.send_signal(signal.SIGHUP)
        with suppress(subprocess.TimeoutExpired):
            patroni.wait(1)
    patroni.kill()
    patroni.wait()
    return is_stopping


def fence() -> None:
    """Without Patroni nothing would demote a primary."""
    MEMBER.stop()
    for path in Path().glob(".s.PGSQL.*"):
        path.unlink()


def run_member(name: str, etcd: Etcd, guard: DiskGuard, lock: int) -> None:
    """Returns if Patroni is to start again, with other data."""
    etcd.await_majority()
    follow_upgrade(etcd)
    keeper = Keeper(name, etcd, guard)
    keeper.write_configuration()
    patroni = subprocess.Popen(["setpriv", "--pdeathsig=TERM", "/usr/bin/python3", "-I", __file__, "patroni"],
                               pass_fds=[lock])
    Path("patroni.pid").write_text(str(patroni.pid))
    keeper.start()
    try:
        is_stopping = supervise(patroni, keeper)
        keeper.is_over.set()
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
        if keeper.wish == "upgrade" and not is_stopping:
            upgrade(name, etcd)
    finally:
        fence()
    if is_stopping or not (keeper.wish or etcd.refresh() and system_of(MEMBER) == etcd.get(SUPERSEDED)):
        sys.exit(128 - patroni.returncode if patroni.returncode < 0 else patroni.returncode)
    if keeper.wish == "clone":
        say("the primary has removed the log that this standby needs: copying its data again")
        set_aside(MEMBER)


def serve(name: str, address: str) -> None:
    leave_root()
    os.makedirs("postgres/run", exist_ok=True)
    os.chdir("postgres/run")
    lock = os.open(".", os.O_RDONLY)  # The Patroni of a killed launcher holds it while it shuts down.
    fcntl.flock(lock, fcntl.LOCK_EX)
    fence()
    for directory in Path(), MEMBER.data:
        with suppress(FileNotFoundError):
            os.chmod(directory, 0o700)
    check_parameters(MEMBER)
    use_seed()
    put_file(Path("key"), Path(KEY).read_text())  # PostgreSQL takes only a key that is its own
    guard = DiskGuard(MEMBER)
    guard.start()
    while True:
        run_member(name, Etcd(address), guard, lock)


def main(step: str, *arguments: str) -> None:
    for name in [name for name in os.environ if name.startswith(("PG", "PATRONI"))]:
        del os.environ[name]
    return serve(*arguments) if step == "serve" else run_patroni()


if __name__ == "__main__":  # Patroni starts PostgreSQL by multiprocessing, which imports this file again.
    run_program(main, *sys.argv[1:])
