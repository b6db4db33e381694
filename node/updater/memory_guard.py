"""Has the kernel kill one process before a machine without memory stalls.

Linux kills only after it has tried for minutes to get by without the pages of running programs, and meanwhile neither
sshd nor a site answers. So the guard calls the kernel's OOM killer as soon as tasks stall with almost no memory left.
The kernel chooses by oom_score_adj, which has the same scale for all deployments of a machine.

The guard is a thread of the receiver. A node without a receiver has this file in its bootstrap, and runs
`memory_guard.py STEM`; so the file imports nothing of the updater.
"""
from __future__ import annotations

import ctypes
import fcntl
import os
import re
import select
import subprocess
import sys
import threading
import time
from contextlib import suppress
from enum import IntEnum
from pathlib import Path

RESERVE_BYTES = 64 << 20  # about the code of systemd, sshd, the gateway and PostgreSQL
STALL_TRIGGER = b"some 50000 500000\0"  # microseconds: how long tasks stall, and within which time
KILL_S_MAX = 5
FREED_BYTES_PER_S = 64 << 20  # at least, by a process that has been killed
MLOCK_ONFAULT = 1
MACHINE_LOCK = "/run/memories.memory.lock"
# By default systemd stops a whole unit, with both versions of a service, when one of its processes is killed.
UNIT_SETTINGS = "[Service]\nOOMPolicy=continue\n"
OWN_SERVICE = re.compile(r"(?m)/memories(?:_[a-z0-9]+)?-([^/]*)\.service$")
CLUSTER_SERVICES = "etcd", "dockerd", "patroni"


class Rank(IntEnum):
    """Values of oom_score_adj: thousandths of the machine's memory that are added to what a process uses."""
    COMMAND = 1000
    NEW_VERSION = 800
    SERVICE = 0
    ESSENTIAL = -500


def read_proc(path: str) -> str:
    """Empty if the process has ended."""
    with suppress(OSError):
        return Path("/proc", path).read_text()
    return ""


def memory_info() -> dict[str, int]:
    return {name: int(kib) << 10 for name, kib in re.findall(r"(?m)^(\w+): +(\d+) kB", read_proc("meminfo"))}


def spare_memory() -> int:
    """Negative once the reserve is being used."""
    info = memory_info()
    return info["MemAvailable"] + info["SwapFree"] - RESERVE_BYTES


def count_kills() -> int:
    """Of the whole machine, since its boot."""
    return sum(map(int, re.findall(r"(?m)^oom_kill (\d+)", read_proc("vmstat"))))


def list_cgroups() -> dict[str, str]:
    """By process id."""
    return {pid: read_proc(f"{pid}/cgroup") for pid in os.listdir("/proc") if pid.isdigit()}


def rank_of(pid: str) -> int:
    return int(read_proc(f"{pid}/oom_score_adj") or 0)


def set_rank(pid: object, rank: int) -> None:
    with suppress(OSError):
        Path(f"/proc/{pid}/oom_score_adj").write_text(f"{rank:d}")


def resident_bytes(pid: str) -> int:
    return sum(map(int, read_proc(f"{pid}/statm").split()[1:2])) * os.sysconf("SC_PAGESIZE")


def prepare_kill() -> str | None:
    """Ranks the services that have no launcher, and returns the victim, unless that is another program."""
    cgroups = list_cgroups()
    services = {pid: match[1] for pid, cgroup in cgroups.items() if (match := OWN_SERVICE.search(cgroup))}
    for pid, service in services.items():
        if service in CLUSTER_SERVICES:
            set_rank(pid, Rank.ESSENTIAL)

    victim = max(cgroups, key=lambda pid: int(read_proc(f"{pid}/oom_score") or 0))
    is_container = "dockerd" in services.values() and "/docker" in cgroups[victim]
    is_command = rank_of(victim) == Rank.COMMAND  # one that came by a login is in no unit
    return victim if victim in services or is_container or is_command else None


def relieve_machine(lock: int) -> None:
    """The guards of a machine take turns, so that one shortage costs one process."""
    fcntl.flock(lock, fcntl.LOCK_EX)
    try:
        kills = count_kills()
        victim = spare_memory() < 0 and prepare_kill()
        if not victim or count_kills() != kills:
            return

        # The end of a small command may free too little, and then the next kill can't wait.
        wait_s = min(resident_bytes(victim) / FREED_BYTES_PER_S, KILL_S_MAX)
        Path("/proc/sysrq-trigger").write_text("f")
        deadline = time.monotonic() + wait_s
        while spare_memory() < 0 and time.monotonic() < deadline:
            time.sleep(0.05)
    finally:
        fcntl.flock(lock, fcntl.LOCK_UN)


def keep_units_running(stem: str) -> None:
    """In /run, since a change of the units themselves would restart the node."""
    path = Path(f"/run/systemd/system/{stem}-.service.d/memory.conf")
    if not path.exists():
        path.parent.mkdir(exist_ok=True)
        path.write_text(UNIT_SETTINGS)
        subprocess.call(["systemctl", "daemon-reload"])


def stay_responsive() -> None:
    """Keeps in memory the code that this process uses, or the guard would stall with the others."""
    libc = ctypes.CDLL(None)
    for start, end in re.findall(r"(?m)^(\w+)-(\w+) r.* /", read_proc("self/maps")):
        size = int(end, 16) - int(start, 16)
        libc.mlock2(ctypes.c_void_p(int(start, 16)), ctypes.c_size_t(size), MLOCK_ONFAULT)
    os.setpriority(os.PRIO_PROCESS, threading.get_native_id(), -20)


def guard_machine(stem: str) -> None:
    try:
        keep_units_running(stem)
        lock = os.open(MACHINE_LOCK, os.O_RDONLY | os.O_CREAT, 0o600)
        pressure = os.open("/proc/pressure/memory", os.O_RDWR)
        os.write(pressure, STALL_TRIGGER)
    except OSError as error:
        print(f"a lack of memory can stall this machine: {error}", flush=True)
        return

    with suppress(OSError, AttributeError):  # The C library may lack mlock2.
        stay_responsive()

    while True:
        select.select([], [], [pressure])
        with suppress(OSError):
            relieve_machine(lock)


if __name__ == "__main__":
    guard_machine(sys.argv[1])
