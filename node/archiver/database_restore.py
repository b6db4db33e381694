"""Restores the database to a moment, from whichever base backup still leads there."""
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from postgresql.databases import forget_passwords
from postgresql.server import WORKING_DIRECTORY, Failure, Server, Settings, identifier, say
from .log_reader import SEGMENTS_AHEAD, LogGap, LogReader
from .moments import as_time
from .outcome import Outcome
from .programs import ProgramFailure
from .replay import replayed
from .repository import Repository
from .target import find_stop, find_window
from .wal import SEGMENT_BYTES, TABLESPACES, end_of, lsn_of, position_of, time_before


def rebuild_indexes(server: Server) -> None:
    """Another system may sort text in another order."""
    changed = "datcollversion <> pg_database_collation_actual_version(oid)"
    for database in server.databases(changed) if server.version() >= 15 else []:
        server.query("REINDEX DATABASE {0}; ALTER DATABASE {0} REFRESH COLLATION VERSION".format(identifier(database)),
                     database)


def report_unlogged_tables(server: Server) -> None:
    query = "SELECT oid::regclass FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r' ORDER BY 1 LIMIT 10"
    for database in server.databases("NOT datistemplate"):
        if tables := server.query(query, database).splitlines():
            say(f"the unlogged tables of {database} are empty: {', '.join(tables)}")


def cluster_version(recipe: Settings) -> int:
    """The major version with which the nodes create new data."""
    return Server(Path("/nonexistent"), 0, "", recipe).version()


class DatabaseRestore:
    def __init__(self, repository: Repository, recipe: Settings, outcome: Outcome) -> None:
        self.repository = repository
        self.outcome = outcome
        self.log = recipe["log"]
        self.moment = recipe["moment"]
        self.layout = recipe["layout"]["database"]
        self.data = Path("replayed" if "seed" in self.layout else self.layout["directory"])
        self.server = Server(self.data, 5432, f"{WORKING_DIRECTORY}/{self.data}", {"version": self.log["version"]})
        self.needs_dump = "seed" in self.layout and cluster_version(recipe) > self.log["version"]
        self.known_count = len(outcome.missing)
        self.window = find_window(repository, self.log, self.moment, recipe["is_last"], outcome)
        self.gaps: list[int] = []
        self.unreadable: dict[str, str] = {}  # by the label of a base backup: why

    def candidates(self) -> list[Settings]:
        """The best first. A replay from a clean backup also repairs pages that were damaged since."""
        backups = [backup for backup in self.log["backups"] if backup["end"] <= self.window.before.position
                   or backup["end"] <= self.window.after.position and backup["at"] <= self.moment]
        return sorted(backups, key=lambda backup: (not backup.get("damaged_tables"), backup["end"]), reverse=True)

    def choose_stop(self, reader: LogReader, backup: Settings) -> int:
        """The log before the base backup may have expired."""
        begin = max(self.window.before.position, int(backup["end"]))
        if begin >= self.window.after.position:
            return begin

        commits = reader.commits(self.server, begin, self.window.after.position)
        stop, is_certain = find_stop(commits, self.window, self.moment, begin == self.window.before.position)
        if not is_certain:
            self.outcome.lacks([f"the time of commits after {as_time(stop.at)} can't be determined, for example "
                                "because the clock was changed"])
        return max(begin, stop.position)

    def note_result(self, backup: Settings) -> None:
        last_commit = self.server.query("SELECT extract(epoch FROM pg_last_xact_replay_timestamp())")
        is_complete = len(self.outcome.missing) == self.known_count
        self.outcome.times["database_at"] = as_time(self.moment if is_complete else float(last_commit or backup["at"]))
        if last_commit:
            self.outcome.times["last_commit_at"] = as_time(float(last_commit))

    def replay_from(self, backup: Settings, reader: LogReader, gap: int) -> None:
        """gap: if not 0, the replay ends there."""
        reader.end = gap or reader.end
        try:
            stop = gap or self.choose_stop(reader, backup)
        except LogGap as found:
            with replayed(self.server, reader, found.position):  # This raises the first gap, which may be earlier.
                raise

        with replayed(self.server, reader, stop):
            reached = position_of(self.server.query("SELECT pg_last_wal_replay_lsn()"))
            if not gap and stop >= end_of(self.log) and reached // SEGMENT_BYTES < self.log["last"]:
                raise reader.gap()

            self.note_result(backup)
            report_unlogged_tables(self.server)
            rebuild_indexes(self.server)
            if "seed" in self.layout:
                forget_passwords(self.server)
            if self.needs_dump:
                self.dump_seed()

    def dump_seed(self) -> None:
        """Standbys can't clone the data of an earlier major version, so the cluster loads them like a backup."""
        say(f"the data of PostgreSQL {self.log['version']} is upgraded by dump and restore; settings made with ALTER "
            "SYSTEM are not kept")
        seed = Path(self.layout["seed"])
        with seed.open("wb") as file:
            self.server.dump(file)
        seed.chmod(0o660)

    def finish_seed(self) -> None:
        if not self.needs_dump:
            subprocess.run(["tar", "-C", self.data, "-cf", self.layout["seed"], "."], check=True, umask=0o7)
        shutil.rmtree(self.data)

    def try_backup(self, backup: Settings, gap: int) -> bool:
        shutil.rmtree(self.data, ignore_errors=True)
        self.data.mkdir(parents=True)
        try:
            self.repository.stanza(self.log, "restore", f"--pg1-path={self.data.absolute()}", "--process-max=2",
                                   "--target-timeline=current", f"--set={backup['label']}")
        except ProgramFailure as failure:
            if not failure.proves_damage():
                raise
            self.unreadable[backup["label"]] = f"the base backup of {as_time(backup['at'])} is unreadable ({failure})"
            return False

        try:
            with ThreadPoolExecutor(SEGMENTS_AHEAD + 1) as pool:
                self.replay_from(backup, LogReader(self.repository, self.log, self.data.absolute(), pool), gap)
        except LogGap as found:
            self.gaps.append(found.position)
            return False

        for table in backup.get("damaged_tables", []):
            say(f"the base backup had damaged pages in {table}; check the data with `memories status --verify`")
        return True

    def restore_whole(self) -> bool:
        return any(self.try_backup(backup, 0) for backup in self.candidates()
                   if backup["end"] > max(self.gaps, default=0))

    def restore_until_gap(self) -> bool:
        if not (gap := max(self.gaps, default=0)):
            return False

        last = as_time(time_before(self.repository, self.log, gap))
        self.outcome.lacks([f"the database's write-ahead log is missing at {lsn_of(gap)}, so the commits after about "
                            f"{last} are lost"])
        backups = [backup for backup in self.candidates() if backup["label"] not in self.unreadable
                   and backup["end"] // SEGMENT_BYTES <= gap // SEGMENT_BYTES]
        return any(self.try_backup(backup, gap) for backup in backups)

    def run(self) -> None:
        """Into the working directory: as a cluster that was shut down, or as a seed, its tar archive or dump."""
        if self.moment > self.log.get("tablespaces_after", self.moment):  # a replay would write into the live ones
            raise Failure(TABLESPACES)

        if self.restore_whole() or self.restore_until_gap():
            for reason in self.unreadable.values():
                say(f"{reason}, so an earlier base backup was used")
            if "seed" in self.layout:
                self.finish_seed()
            return

        reason = next(iter(self.unreadable.values()), "no base backup can be recovered to the requested point in time")
        if "seed" in self.layout:
            raise Failure(reason)
        self.outcome.lacks([f"the whole database is missing: {reason}"])
        shutil.rmtree(Path(self.data.parts[0]), ignore_errors=True)
