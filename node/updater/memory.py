"""Ranks a node's processes for the kernel's OOM killer, and explains a lack of memory. See memory_guard.py."""
from __future__ import annotations

import os
import re
import threading
from contextlib import contextmanager, suppress
from typing import Iterator

from .base import read
from .layout import DATABASE, GATEWAY, Layout
from .memory_guard import Rank, guard_machine, list_cgroups, memory_info, rank_of, read_proc, set_rank, spare_memory

MIB = 1 << 20

own_rank_lock = threading.Lock()


# ---- Explanations ----

def memory_of_unit(pid: int) -> int:
    """What can't be read from a disk again. 0 without the memory controller of cgroup v2."""
    with suppress(OSError):
        if unit := re.search(r"(?m)^0::(.*)", read_proc(f"{pid}/cgroup")):
            sizes = re.findall(r"(?m)^(?:anon|shmem) (\d+)", read(f"/sys/fs/cgroup{unit[1]}/memory.stat"))
            return sum(map(int, sizes))
    return 0


def explain_misfit(layout: Layout, pid: int) -> str:
    """Empty if the machine has the memory for a second copy of the service of this process, or if that is unknown."""
    used = memory_of_unit(pid) if layout.has_systemd else 0
    spare = max(0, spare_memory())
    return f"it uses {used // MIB} MiB of memory, and the machine has {spare // MIB} MiB left" if used > spare else ""


def describe_shortage() -> str:
    info = memory_info()
    swap = f"{info['SwapTotal'] // MIB} MiB of swap" if info["SwapTotal"] else "no swap"
    return (f"the kernel killed a process for lack of memory (the machine has {info['MemTotal'] // MIB} MiB and "
            f"{swap}); add swap, use a larger machine, or reduce the memory use")


# ---- Ranks ----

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
    if not layout.has_systemd:
        return

    unit = read_proc(f"{master_pid}/cgroup")
    for pid, cgroup in list_cgroups().items():
        if cgroup == unit and rank_of(pid) == Rank.NEW_VERSION:
            set_rank(pid, Rank.SERVICE)


def rank_service(layout: Layout, service: str, pid: int) -> None:
    if layout.has_systemd and service in (GATEWAY, DATABASE):
        set_rank(pid, Rank.ESSENTIAL)


def guard_memory(layout: Layout) -> None:
    """Runs in a thread of its own. A container has the memory and the kernel of its host."""
    if not layout.has_systemd or os.path.exists("/run/systemd/container"):
        return

    with own_rank_lock:
        set_rank("self", Rank.ESSENTIAL)
    guard_machine(layout.stem)
