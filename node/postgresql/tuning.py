"""PostgreSQL's parameters for the node's memory and disk, and the guard against a full disk."""
import os
import re
import shutil
import tempfile
import threading
import time
from contextlib import suppress
from functools import cache
from pathlib import Path

from .server import FAILURES, MIB, PSQL, Failure, Server, Settings, say

# These extensions work only if the server loads their libraries at its start.
PRELOADED = {"pg_cron", "pg_stat_statements", "pgaudit", "pglogical", "timescaledb"}


def megabytes(count: int, least: int, most: int = 1 << 30) -> str:
    return f"{max(least, min(count // MIB, most))}MB"


@cache
def memory_bytes() -> int:
    """In a container, the kernel tells its host's."""
    total = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    for limit in "memory.max", "memory/memory.limit_in_bytes":
        with suppress(OSError, ValueError):
            total = min(total, int(Path("/sys/fs/cgroup", limit).read_text()))
    return total


def disk_bytes() -> int:
    """Its four highest bits: on ZFS and its like, the size changes all the time."""
    total = shutil.disk_usage(".").total
    return total & -(1 << max(0, total.bit_length() - 4))


def tuned_parameters(settings: Settings) -> Settings:
    memory, disk = memory_bytes() // settings.get("memory_divisor", 1), disk_bytes()
    return {"shared_buffers": megabytes(memory // 4, 32), "effective_cache_size": megabytes(memory * 3 // 4, 64),
            "maintenance_work_mem": megabytes(memory // 16, 16, 1024), "work_mem": megabytes(memory // 1024, 4, 64),
            "max_wal_size": megabytes(disk // 10, 48, 4096), "min_wal_size": megabytes(disk // 40, 32, 512),
            "max_slot_wal_keep_size": megabytes(disk // 4, 64),
            **({"wal_keep_size": megabytes(disk // 20, 48, 1024)} if "is_archived" in settings else {})}


def asked_parameters(settings: Settings) -> Settings:
    parameters = dict(settings.get("parameters", {}))
    libraries = [name.strip() for name in str(parameters.get("shared_preload_libraries", "")).split(",") if name]
    if missing := PRELOADED.intersection(settings.get("extensions", [])).difference(libraries):
        parameters["shared_preload_libraries"] = ",".join([*libraries, *sorted(missing)])
    return parameters


def all_parameters(settings: Settings) -> Settings:
    """With those that Patroni takes from etcd."""
    shared = settings["shared"]["postgresql"]["parameters"] if "shared" in settings else {}
    return {**tuned_parameters(settings), **asked_parameters(settings), **shared}


def as_configuration(parameters: Settings) -> str:
    return "".join(name + " = '" + re.sub(r"['\\]", r"\g<0>\g<0>", str(parameters[name])) + "'\n"
                   for name in parameters)


def check_parameters(server: Server) -> None:
    """Patroni would leave out a wrong one, or try to start for ever."""
    wanted = all_parameters(server.settings)
    check = server.attempt("postgres", "-Cport", "-D.", "--config-file=/dev/null",
                           *(f"--{name}={wanted[name]}" for name in wanted))
    if check.returncode:
        raise Failure("config.postgres.parameters: " + "; ".join(re.findall(":  (.*)", check.stderr)))
    for name in map(str.strip, str(wanted.get("shared_preload_libraries", "")).split(",")):
        path = Path(server.programs(), f"../lib/{name}.so")
        if name.isidentifier() and "dynamic_library_path" not in wanted and not path.exists():
            raise Failure(f"config.postgres.parameters: the node lacks the library {name}")


class DiskGuard(threading.Thread):
    """PostgreSQL ends when it can't write its log, and then nobody can drop a table. So some space is held back. When
    the rest is nearly used up, that is given free, and transactions are read-only unless they ask for more.

    The space is that of a file without a name, which no backup takes, and which goes with this process.
    """

    def __init__(self, server: Server) -> None:
        super().__init__(daemon=True)
        self.server = server
        self.reserve_bytes = min(disk_bytes() // 10, 256 * MIB)
        self.reserve = None
        with suppress(OSError):
            self.reserve = tempfile.TemporaryFile(dir=".")
        self.is_full = True
        self.measure()

    def measure(self) -> None:
        free, was_full = shutil.disk_usage(".").free, self.is_full
        self.is_full = free < self.reserve_bytes * (1.75 if was_full else 0.5)
        if self.reserve and self.is_full != was_full:
            with suppress(OSError):
                if self.is_full:
                    self.reserve.truncate(0)
                else:
                    os.posix_fallocate(self.reserve.fileno(), 0, self.reserve_bytes)

    def stop_writers(self) -> None:
        """Those that have begun, and those that begin before the server has its new parameters."""
        setting = "off"
        while self.is_full and setting == "off":
            with suppress(*FAILURES):
                setting = self.server.run(*PSQL, text="SHOW default_transaction_read_only", PGOPTIONS="")
                self.server.query("SELECT pg_terminate_backend(pid) FROM pg_stat_activity "
                                  "WHERE backend_xid IS NOT NULL AND backend_type = 'client backend'")
            time.sleep(0.1)
            self.measure()

    def run(self) -> None:
        while True:
            while not self.is_full:
                time.sleep(0.1)
                self.measure()
            say("the disk is full, so the database is read-only; "
                "docs/topologies/postgres/settings.md tells how to drop a table")
            self.stop_writers()
            while self.is_full:
                time.sleep(1)
                self.measure()
            say("the disk has space again")

    def parameters(self) -> Settings:
        return {"default_transaction_read_only": "on"} if self.is_full else {}
