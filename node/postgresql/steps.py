"""steps.py SETTINGS STEP ARGUMENT… - what a topology does on a node by a login, in the node's data directory.

It is sent with each command, so it has to fit the nodes of earlier releases too. A step prints what it returns.
"""
import fcntl
import json
import os
import re
import shutil
import signal
import sys
import time
from contextlib import suppress
from pathlib import Path
from typing import Any, Callable, NoReturn

from .databases import owner_of
from .foreign import check_target, import_dump
from .names import AnyNameServer
from .passwords import roles_with_other_passwords
from .postgis import open_topologies
from .restorable import obstacles
from .server import MIB, WORKING_DIRECTORY, Failure, Server, enter_as_owner, identifier, run_program, size_of
from .wal import can_start, renew_slots, last_record, log_start, segment_at

DAMAGED, SCANNED, UPLOAD = Path("damaged"), Path("scanned"), Path("upload")
# What the pause of an upgrade is reckoned with: a slow cloud disk.
COPIED_BYTES_PER_S, TABLES_PER_S, RESTART_S = 100 * MIB, 50, 15


def refuse(message: str) -> NoReturn:
    print(message, file=sys.stderr)
    sys.exit(os.EX_DATAERR)


def find_fault(server: Server, query: str) -> str:
    """The query's result. "waiting" counts only twice: Patroni may just be changing the synchronous standbys."""
    if (result := server.query(query)) != "waiting":
        return result
    time.sleep(2)
    return server.query(query)


def find_refusals(server: Server, query: str) -> str:
    """A word for a fault of the whole cluster, or else a list of accounts. The orders are on standard input."""
    passwords = json.load(sys.stdin).get("passwords", {})
    result = find_fault(server, query) or "[]"
    if not result.startswith("["):
        return result

    changed = [{"name": name, "reason": "password"} for name in roles_with_other_passwords(server, passwords)]
    return json.dumps(json.loads(result) + changed)


# ---- Pages ----

def failures(server: Server) -> str:
    """Whether the server has met a wrong checksum since the last scan that found none. It does not count a base
    backup's single failure in a file. Data that are cloned again have a newer PG_VERSION."""
    if DAMAGED.exists() and DAMAGED.stat().st_mtime > (server.data / "PG_VERSION").stat().st_mtime:
        return "damaged"
    since = float(SCANNED.exists() and SCANNED.read_text() or 0)
    return server.query(f"SELECT DISTINCT 'damaged' FROM pg_stat_database "
                        f"WHERE checksum_last_failure > to_timestamp({since})")


def scan(server: Server) -> str:
    """A base backup is the one way to have a running server check every page. Before version 15 it has to be sent."""
    began, target = time.time(), "--target=blackhole" if server.version() >= 15 else "--pgdata=- --format=tar"
    backup = server.attempt("sh", "-c", f"pg_basebackup -w {target} -Xnone -cfast --no-manifest >/dev/null",
                            PGUSER="replicator" if "port" in server.settings else "postgres")
    if backup.returncode and not re.search("checksum verification fail|Input/output error", backup.stderr):
        refuse(backup.stderr.partition("\n")[0])
    with suppress(OSError):
        if backup.returncode:
            DAMAGED.touch()
        else:
            DAMAGED.unlink(missing_ok=True)
            SCANNED.write_text(str(began))
    return "damaged" if backup.returncode else "sound"


# ---- The log ----

def whole_copy(server: Server) -> Server:
    """During a clone, that is the one which was set aside. A base backup brings the control file last."""
    former = server.beside("former")
    return former if former.exists() and not (server.data / "global/pg_control").exists() else server


def identify(server: Server) -> str:
    """The lineage, and the log's last record."""
    server = whole_copy(server)
    system = server.control("Database system identifier")
    return f"{server.lineages().get(system, system)}\n{last_record(server)}"


def last_checkpoint(server: Server) -> tuple[int, str]:
    return int(server.control("Latest checkpoint's TimeLineID")), server.control("Latest checkpoint location")


def position_of(place: str) -> list[int]:
    return [int(part, 16) for part in place.split("/")]


def lacks_checkpoint(server: Server, timeline: int, place: str) -> bool:
    """False if that part of the log has been removed, or can't be read."""
    if segment_at(place) < log_start(server):
        return False
    record = server.attempt("pg_waldump", "--limit=1", f"--path={server.data}/pg_wal", f"--start={place}",
                            f"--timeline={timeline}").stdout
    if not record:
        return position_of(place) > position_of(last_record(server).split()[1])

    found = re.search(r" lsn: ([0-9A-F/]+),.* desc: CHECKPOINT_", record)
    return not found or position_of(found[1]) != position_of(place)


def compare_log(server: Server, standby: str) -> str:
    """On the primary: "diverged" if the standby, whose log_end is given, has records that this log lacks.

    On another timeline, its rewind has failed. Like pg_rewind, this sees a promotion only after a checkpoint. On
    the current one, it is a new clone on which Patroni has run a crash recovery, and so has a checkpoint of its own.
    """
    timeline, place, checkpoint_timeline, checkpoint, redo = standby.split()
    current = last_checkpoint(server)[0]
    if int(timeline, 16) > current:
        return "" if (server.data / f"pg_wal/{timeline}.history").exists() else "diverged"
    if int(checkpoint_timeline) == current:
        is_of_shutdown = checkpoint == redo
        return "diverged" if is_of_shutdown and lacks_checkpoint(server, current, checkpoint) else ""
    if int(timeline, 16) == current:
        return ""

    history = (server.data / f"pg_wal/{current:08X}.history").read_text(errors="replace")
    end = re.search(rf"(?m)^{int(timeline, 16)}\t(\S+)", history)
    return "diverged" if not end or position_of(place) >= position_of(end[1]) else ""


def log_end(server: Server) -> str:
    """Or "copying" during a clone or a rewind, which work where Patroni does; or "unreadable". The last checkpoint
    follows once Patroni has tried to start it as a standby, which it does after a rewind."""
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if (process / "cwd").samefile(".") and (process / "comm").read_text() in ("pg_rewind\n", "pg_basebackup\n"):
                return "copying"
    if not server.exists():
        return ""
    if not server.answers() and not can_start(server):
        return "unreadable"
    if not (record := last_record(server)) or not (server.data / "standby.signal").exists():
        return record
    return "{} {} {} {}".format(record, *last_checkpoint(server), server.control("Latest checkpoint's REDO location"))


# ---- Backups and restores ----

def dump(server: Server) -> None:
    try:
        server.dump(sys.stdout.buffer)
    except Failure:
        sys.exit("this node has damaged database pages: run the backup again, which then uses an intact standby"
                 if failures(server) else 1)


def rescue(server: Server) -> None:
    """Also without a server. Recovery writes, and these data may be the last ones, so one is started on a copy."""
    if server.answers():
        return server.dump(sys.stdout.buffer)
    server, copy = whole_copy(server), server.beside("rescue")
    fcntl.flock(os.open("..", os.O_RDONLY), fcntl.LOCK_EX)
    copy.remove()
    try:
        before = server.run("pg_controldata", server.data)
        shutil.copytree(server.data, copy.data, ignore=shutil.ignore_patterns("postmaster.pid", "standby.signal"))
        if before != server.run("pg_controldata", server.data):
            raise Failure("PostgreSQL is starting; try again")
        for slot in copy.data.glob("pg_replslot/*"):
            shutil.rmtree(slot)
        settings = copy.data / "postgresql.conf"
        settings.write_text("".join(re.findall(r"(?m)^max_(?:locks_per|prepared)_.*\n", settings.read_text())))
        with copy.running_alone():
            copy.dump(sys.stdout.buffer)
    finally:
        copy.remove()


def measure(server: Server) -> str:
    """The size of all data in MiB, unless the seed can't be loaded."""
    with suppress(FileNotFoundError):
        refuse(Path("../refusal").read_text(errors="replace").strip().rpartition("\n")[2])
    return str(size_of(server.data.parent) // MIB)


def begin(server: Server) -> None:
    """Has the launcher begin new data, unless there are some."""
    if not server.exists():
        Path("../seed").touch()
        os.kill(int(Path("patroni.pid").read_text()), signal.SIGTERM)


def data_version(server: Server) -> str:
    """Nothing while an upgrade may be running."""
    return str(server.version()) if server.exists() and not server.beside("new").exists() else ""


def foresee(server: Server) -> str:
    """Of an upgrade: the data's version and MiB, the MiB that are free, and the seconds for one copy."""
    size = size_of(server.data, "--exclude=pg_wal")
    tables = sum(int(server.query("SELECT count(*) FROM pg_class WHERE oid >= 16384", database))
                 for database in server.databases())
    seconds = RESTART_S + size // COPIED_BYTES_PER_S + tables // TABLES_PER_S
    return f"{server.version()} {size // MIB} {shutil.disk_usage('.').free // MIB} {seconds}"


# ---- Actions ----

def receive(server: Server, database: str, replaces: str, offset: str) -> None:
    """A piece of a dump, on standard input. An empty one ends it."""
    piece = sys.stdin.buffer.read()
    try:
        if offset == "0":
            check_target(server, database, replaces == "true")
        with open(UPLOAD, "wb" if offset == "0" else "ab") as file:
            if file.tell() < int(offset):
                raise Failure("the primary changed during the operation; run the command again")
            file.truncate(int(offset))
            file.write(piece)
        if not piece:
            import_dump(server, UPLOAD, database, replaces == "true")
    except BaseException:
        piece = b""
        raise
    finally:
        if not piece:
            UPLOAD.unlink(missing_ok=True)


def databases(server: Server) -> str:
    return server.query("SELECT json_build_object('databases', json_agg(json_build_object('name', datname, 'owner', "
                        "pg_get_userbyid(datdba), 'size', pg_size_pretty(pg_database_size(oid))) ORDER BY datname)) "
                        "FROM pg_database WHERE datname NOT IN ('postgres', 'template0', 'template1')")


def find_data(server: Server, role: str) -> str:
    """Where an application may have left data: in its "own" database, in the "common" one, or nowhere."""
    if owner_of(server, role) == role:
        return "own"
    return server.query("SELECT 'common' FROM pg_class WHERE relkind = 'r' AND relowner = 'app'::regrole "
                        "AND oid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e') LIMIT 1", "app")


def drop(server: Server, database: str) -> None:
    """PostgreSQL refuses one with sessions, and a role that owns more."""
    owner = owner_of(server, database)
    if database in ("app", "postgres") or not owner:
        raise Failure(f"the database {database} is reserved for "
                      "the cluster itself" if owner else f"there is no database {database}")
    server.execute([f"DROP DATABASE {identifier(database)};".encode()])
    if owner == database:
        with suppress(Failure):
            server.query(f"DROP ROLE {identifier(owner)}")


STEPS: list[Callable[..., Any]] = [failures, scan, identify, log_start, log_end, compare_log, renew_slots, dump,
                                   rescue, obstacles, measure, begin, data_version, foresee, open_topologies, receive,
                                   databases, find_data, drop, find_fault, find_refusals]


def main(document: str, name: str, *arguments: str) -> None:
    """Only a cluster has a port."""
    settings = json.loads(document)
    if "port" in settings:
        enter_as_owner("postgres/run")
        server = AnyNameServer(Path("../data"), settings["port"], WORKING_DIRECTORY, settings)
    else:
        enter_as_owner(".database/live")
        server = AnyNameServer(Path("cluster"), 5432, os.environ["PGHOST"], settings)
    if result := next(step for step in STEPS if step.__name__ == name)(server, *arguments):
        print(result)


if __name__ == "__main__":
    run_program(main, *sys.argv[1:])
