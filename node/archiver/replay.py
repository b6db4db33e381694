"""Makes the database of a moment, out of a base backup and the log behind it.

PostgreSQL replays under an id of its own, without the archive's keys. Its restore_command asks this process for each
file, by the server's standard output and input.
"""
import os
import re
import shutil
import signal
import subprocess
import time
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import Any

from postgresql.databases import forget_passwords
from postgresql.server import WORKING_DIRECTORY, Failure, Server, Settings, identifier
from .catalog import as_time, in_force
from .repository import ProgramFailure, Repository
from .shipper import RESTORED, SEGMENT_BYTES, SEGMENT_S, TABLESPACES, position_of, segment_name, timelines_of

REPLAYER = 65532  # Neither Debian nor systemd gives out this id.
SEGMENTS_AHEAD = 4
# An exit code above 125 ends the recovery as a failure, and not as if the log had ended.
ASK_FOR_FILE = 'echo %f && read -r size || exit 255; [ "$size" != 0 ] || exit 1; head -c "$size" >%p || exit 255'
HALF_DROPPED = "SELECT 1 FROM pg_database WHERE datconnlimit = -2 OR pg_stat_file('base/' || oid, true) IS NULL"


class WentTooFar(Exception):
    """A replay stops only at the first commit after its moment, and DROP DATABASE removes files before its own."""


class LogReader:
    """It ends where the catalog did, even if the original has gone on."""

    def __init__(self, repository: Repository, log: Settings, data: Path, pool: ThreadPoolExecutor) -> None:
        self.repository, self.log, self.data, self.pool = repository, log, data, pool
        self.ahead: dict[str, Future[bytes]] = {}
        history = self.download(f"{log['timeline']:08X}.history") if log["timeline"] > 1 else b""
        self.timelines = timelines_of(history.decode(), log["timeline"])

    def download(self, name: str) -> bytes:
        """Empty if the archive lacks it."""
        path = Path(self.repository.variables["TMPDIR"], name)
        try:
            self.repository.stanza(self.log, "archive-get", f"--pg1-path={self.data}", name, path, timeout_s=SEGMENT_S)
            return path.read_bytes()
        except ProgramFailure as failure:
            if failure.code != 1:
                raise
            return b""
        finally:
            path.unlink(missing_ok=True)

    def read(self, name: str) -> bytes:
        if name[8:] == ".history":
            return self.download(name) if int(name[:8], 16) in self.timelines else b""
        number = int(name[8:16], 16) << 8 | int(name[16:], 16)
        names = [segment_name(self.timelines, one) for one in range(number, self.log["last"] + 1)[:SEGMENTS_AHEAD]]
        if name not in names:
            return b""
        self.ahead = {one: self.ahead.get(one) or self.pool.submit(self.download, one) for one in names}
        if not self.ahead[name].result():
            raise Failure(f"the archive has lost the segment {name} of the database's log; choose an earlier moment")
        return self.ahead[name].result()

    def last_commit(self, server: Server, begin: int, end: int) -> str:
        """Its place, if there is one between these."""
        for number in range(min(end // SEGMENT_BYTES, self.log["last"]), begin // SEGMENT_BYTES - 1, -1):
            path = Path(self.repository.variables["TMPDIR"], segment_name(self.timelines, number))
            path.write_bytes(self.download(path.name))
            records = server.attempt("pg_waldump", "--rmgr=Transaction", path).stdout
            path.unlink()
            for lsn in reversed(re.findall(r"lsn: (\S+), prev \S+ desc: COMMIT", records)):
                if begin <= position_of(lsn) < end:
                    return str(lsn)
        return ""

    def answer(self, process: Any) -> None:
        with suppress(BrokenPipeError), process.stdin:
            for line in process.stdout:
                content = self.read(line.decode().strip())
                process.stdin.writelines([b"%d\n" % len(content), content])
                process.stdin.flush()


def as_replayer(data: Path) -> list[str]:
    """The words before a command. Where there are no other accounts, root is the user who has deployed the node."""
    if os.getuid():
        return []
    if subprocess.run(["chown", "-hR", f"{REPLAYER}:{REPLAYER}", data], capture_output=True).returncode:
        return ["unshare", "--map-user=nobody"]
    return ["setpriv", f"--reuid={REPLAYER}", f"--regid={REPLAYER}", "--clear-groups"]


def replay_options(server: Server, data: str, recipe: Settings) -> list[str]:
    moment, log = recipe["moment"], recipe["log"]
    options = {"config_file": f"{data}/alone.conf", "hba_file": f"{data}/alone.hba", "listen_addresses": "",
               "unix_socket_directories": WORKING_DIRECTORY, "log_min_messages": "fatal", "shared_buffers": "64MB",
               "hot_standby": "off", "fsync": "off", "autovacuum": "off", "max_logical_replication_workers": 0,
               "max_prepared_transactions": server.control("max_prepared_xacts setting"), "max_wal_size": "256MB",
               "restore_command": ASK_FOR_FILE, "recovery_target_timeline": log["timeline"],
               "recovery_target_action": "promote"}
    if "last_commit" in recipe:
        options["recovery_target_lsn" if recipe["last_commit"] else "recovery_target"] = \
            recipe["last_commit"] or "immediate"
    elif moment < log["marked"]:
        options["recovery_target_time"] = f"{as_time(moment)[:-1]}.{min(round(moment % 1 * 1e6), 999999):06}+00"
    return ["-D", data, *(f"--{name}={value}" for name, value in options.items())]


def finish(server: Server, reader: LogReader, recipe: Settings) -> None:
    """Another system may sort text in another order."""
    reached = position_of(server.query("SELECT pg_last_wal_replay_lsn()"))
    moment, log = recipe["moment"], recipe["log"]
    if moment < log["marked"] and "last_commit" not in recipe and server.query(HALF_DROPPED):
        recipe["last_commit"] = reader.last_commit(server, in_force(log["backups"], moment)["end"], reached)
        raise WentTooFar
    if moment >= log["marked"] and reached // SEGMENT_BYTES < log["last"]:
        raise Failure("the database's log in the archive is damaged before its end; choose an earlier moment")
    changed = "datcollversion <> pg_database_collation_actual_version(oid)"
    for database in server.databases(changed) if server.version() >= 15 else []:
        server.query("REINDEX DATABASE {0}; ALTER DATABASE {0} REFRESH COLLATION VERSION".format(identifier(database)),
                     database)
    if "seed" in recipe["layout"]["database"]:
        forget_passwords(server)


def replay(repository: Repository, server: Server, recipe: Settings) -> None:
    """The directories above the data are closed to the server, so it gets a descriptor."""
    data = os.open(server.data, os.O_RDONLY)
    command = [*as_replayer(server.data), "setpriv", "--pdeathsig=QUIT", "postgres",
               *replay_options(server, f"/proc/self/fd/{data}", recipe)]
    with ThreadPoolExecutor(SEGMENTS_AHEAD + 1) as pool, open(os.memfd_create("log"), errors="replace") as messages:
        reader = LogReader(repository, recipe["log"], server.data.absolute(), pool)
        process = subprocess.Popen(command, cwd="/", pass_fds=[data], env={"PATH": server.variables()["PATH"]},
                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=messages)
        answers = pool.submit(reader.answer, process)
        try:
            while process.poll() is None and ((server.data / "recovery.signal").exists() or not server.answers()):
                time.sleep(0.1)
            if has_started := process.poll() is None:
                finish(server, reader, recipe)
        finally:
            process.send_signal(signal.SIGINT)
            process.wait()
        answers.result()
        if process.returncode or not has_started:
            messages.seek(0)
            raise Failure("PostgreSQL can't replay its log: " + " ".join(messages.read(1000).split()))


def restore_database(repository: Repository, recipe: Settings) -> None:
    """Into the working directory: as a cluster that was shut down, or as a tar archive of one if it is a seed."""
    layout, log = recipe["layout"]["database"], recipe["log"]
    data = Path("replayed" if "seed" in layout else layout["directory"])
    server = Server(data, 5432, f"{WORKING_DIRECTORY}/{data}", {"version": log["version"]})
    if recipe["moment"] > log.get("tablespaces_after", recipe["moment"]):  # a replay would write into the live ones
        raise Failure(TABLESPACES)
    data.mkdir(parents=True)
    repository.stanza(log, "restore", f"--pg1-path={data.absolute()}", "--process-max=2", "--target-timeline=current",
                      f"--set={in_force(log['backups'], recipe['moment'])['label']}")
    altered = (data / "postgresql.auto.conf").read_bytes().partition(b"# Recovery settings generated by pgBackRest")[0]
    for name, text in {"postgresql.auto.conf": "", "alone.conf": "", "alone.hba": "local all all trust\n",
                       RESTORED: os.urandom(8).hex()}.items():
        (data / name).write_text(text)
    try:
        replay(repository, server, recipe)
    except WentTooFar:
        shutil.rmtree(data)
        return restore_database(repository, recipe)
    subprocess.run(["chown", "-hR", f"{os.getuid()}:{os.getgid()}", data], check=True)
    for name in "postgresql.auto.conf", "alone.conf", "alone.hba", "patroni.dynamic.json", "postmaster.opts":
        (data / name).unlink(missing_ok=True)
    (data / "postgresql.auto.conf").write_bytes(altered)
    if "seed" in layout:
        subprocess.run(["tar", "-C", data, "-cf", layout["seed"], "."], check=True, umask=0o7)
        shutil.rmtree(data)
