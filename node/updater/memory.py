"""Decides which process ends when a machine runs out of memory, and has that happen before the machine stalls.

Linux kills only after it has tried for minutes to get by without the pages of running programs, and meanwhile neither
sshd nor a site answers. So the receiver calls the kernel's OOM killer as soon as tasks stall with almost no memory
left. The kernel chooses by oom_score_adj, which has the same scale for all deployments of a machine.
"""
from __future__ import annotations

import fcntl
import os
import re
import select
import subprocess
import threading
import time
from contextlib import contextmanager, suppress
from enum import IntEnum
from pathlib import Path
from typing import Iterator

from .base import read
from .layout import DATABASE, GATEWAY, Layout

MIB = 1 << 20
RESERVE_BYTES = 64 * MIB  # about the code of systemd, sshd, the gateway and PostgreSQL
STALL_TRIGGER = b"some 50000 500000\0"  # microseconds: how long tasks stall, and within which time
KILL_S = 5
MACHINE_LOCK = "/run/memories.memory.lock"
# By default systemd stops a whole unit, with both versions of a service, when one of its processes is killed.
UNIT_SETTINGS = "[Service]\nOOMPolicy=continue\n"
OWN_UNIT = re.compile(r"(?m)/memories(_[a-z0-9]+)?-[^/]*\.service$")

own_rank_lock = threading.Lock()


class Rank(IntEnum):
    """Values of oom_score_adj: thousandths of the machine's memory that are added to what a process uses."""
    COMMAND = 1000
    NEW_VERSION = 800
    SERVICE = 0
    ESSENTIAL = -500


# ---- Measurements ----

def memory_info() -> dict[str, int]:
    return {name: int(kib) << 10 for name, kib in re.findall(r"(?m)^(\w+): +(\d+) kB", read("/proc/meminfo"))}


def spare_memory() -> int:
    """Negative once the reserve is being used."""
    info = memory_info()
    return info["MemAvailable"] + info["SwapFree"] - RESERVE_BYTES


def list_processes() -> list[str]:
    return [name for name in os.listdir("/proc") if name.isdigit()]


def read_process(pid: object, name: str) -> str:
    """Empty if it has ended."""
    with suppress(OSError):
        return read(f"/proc/{pid}/{name}")
    return ""


def memory_of_unit(pid: int) -> int:
    """What can't be read from a disk again. 0 without the memory controller of cgroup v2."""
    with suppress(OSError):
        if unit := re.search(r"(?m)^0::(.*)", read_process(pid, "cgroup")):
            sizes = re.findall(r"(?m)^(?:anon|shmem) (\d+)", read(f"/sys/fs/cgroup{unit[1]}/memory.stat"))
            return sum(map(int, sizes))
    return 0


def explain_misfit(layout: Layout, pid: int) -> str:
    """Empty if the machine has the memory for a second copy of the service of this process, or if that is unknown."""
    used = memory_of_unit(pid) if layout.has_systemd else 0
    spare = max(0, spare_memory())
    return f"it uses {used // MIB} MiB of memory, and the machine has {spare // MIB} MiB left" if used > spare else ""


def count_kills() -> int:
    """Of the whole machine, since its boot."""
    with suppress(OSError):
        return sum(map(int, re.findall(r"(?m)^oom_kill (\d+)", read("/proc/vmstat"))))
    return 0


def describe_shortage() -> str:
    info = memory_info()
    swap = f"{info['SwapTotal'] // MIB} MiB of swap" if info["SwapTotal"] else "no swap"
    return (f"the kernel killed a process for lack of memory (the machine has {info['MemTotal'] // MIB} MiB and "
            f"{swap}); add swap, use a larger machine, or have it use less memory")


# ---- Ranks ----

def rank_of(pid: str) -> int:
    return int(read_process(pid, "oom_score_adj") or 0)


def set_rank(pid: object, rank: int) -> None:
    with suppress(OSError):
        Path(f"/proc/{pid}/oom_score_adj").write_text(f"{rank:d}")


@contextmanager
def starting_command() -> Iterator[None]:
    """A child inherits the rank. If it got it after its start, its first children would not have it."""
    with own_rank_lock:
        previous = rank_of("self")
        set_rank("self", Rank.COMMAND)
        try:
            yield
        finally:
            set_rank("self", previous)


def as_new_version(layout: Layout, command: list[str]) -> list[str]:
    """The master process starts it, and may be that of an earlier release."""
    script = f'{{ echo {Rank.NEW_VERSION:d} >/proc/self/oom_score_adj; }} 2>/dev/null; exec "$@"'
    return ["/bin/sh", "-c", script, "memories", *command] if layout.has_systemd else command


def promote_new_version(layout: Layout, master_pid: int) -> None:
    """It serves now."""
    unit = read_process(master_pid, "cgroup")
    for pid in list_processes() if layout.has_systemd else []:
        if rank_of(pid) == Rank.NEW_VERSION and read_process(pid, "cgroup") == unit:
            set_rank(pid, Rank.SERVICE)


def rank_service(layout: Layout, service: str, pid: int) -> None:
    if layout.has_systemd and service in (GATEWAY, DATABASE):
        set_rank(pid, Rank.ESSENTIAL)


# ---- The guard ----

def is_next_victim_ours() -> bool:
    """Other programs of the machine are left to the kernel. A command that came by a login is in no unit."""
    pid = max(list_processes(), key=lambda pid: int(read_process(pid, "oom_score") or 0))
    return rank_of(pid) == Rank.COMMAND or bool(OWN_UNIT.search(read_process(pid, "cgroup")))


def relieve_machine(lock: int) -> None:
    """The receivers of a machine take turns, so that one shortage costs one process."""
    fcntl.flock(lock, fcntl.LOCK_EX)
    try:
        kills = count_kills()
        if spare_memory() >= 0 or not is_next_victim_ours() or count_kills() != kills:
            return

        Path("/proc/sysrq-trigger").write_text("f")
        deadline = time.monotonic() + KILL_S
        while spare_memory() < 0 and time.monotonic() < deadline:
            time.sleep(0.05)
    finally:
        fcntl.flock(lock, fcntl.LOCK_UN)


def keep_units_running(layout: Layout) -> None:
    """In /run, since a change of the units themselves would restart the node."""
    path = Path(f"/run/systemd/system/{layout.unit('')}.d/memory.conf")
    if not path.exists():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(UNIT_SETTINGS)
        subprocess.call(["systemctl", "daemon-reload"])


def guard_memory(layout: Layout) -> None:
    """Runs in a thread of its own. A container has the memory and the kernel of its host."""
    if not layout.has_systemd or os.path.exists("/run/systemd/container"):
        return

    with own_rank_lock:
        set_rank("self", Rank.ESSENTIAL)
    try:
        keep_units_running(layout)
        lock = os.open(MACHINE_LOCK, os.O_RDONLY | os.O_CREAT, 0o600)
        pressure = os.open("/proc/pressure/memory", os.O_RDWR)
        os.write(pressure, STALL_TRIGGER)
    except OSError as error:
        print(f"a lack of memory can stall this machine: {error}", flush=True)
        return

    while True:
        select.select([], [], [pressure])
        with suppress(OSError):
            relieve_machine(lock)
