"""What a member does beside Patroni, with no command or agent: it carries out the orders that the topology has left in
etcd, and looks after its disk and its copy. It tells of that by Patroni's tags."""
import json
import shutil
import threading
from contextlib import suppress
from itertools import count
from pathlib import Path
from typing import Optional
from urllib.parse import urlsplit

from .creation import is_outdated, require_trust, upgrade_data
from .databases import close_databases, end_sessions, extend_all, marks_of_roles, set_logins
from .member import AUTHORITY, MEMBER, ORDERS, PATRONI, SETTINGS, UPGRADE, Etcd, first_passwords
from .patroni import configure, configure_server
from .server import FAILURES, Failure, Settings, move_durably, put_file, say, size_of
from .tuning import DiskGuard, all_parameters, disk_bytes, megabytes
from .wal import renew_slots, last_record, log_start, segment_at

TICK_S, SLOTS_TICKS, SELDOM_TICKS = 0.5, 5, 30


class Keeper(threading.Thread):
    """What may take long is done in this thread, so that nothing holds up the watch over Patroni."""

    def __init__(self, node: str, etcd: Etcd, guard: DiskGuard) -> None:
        super().__init__(daemon=True)
        self.node, self.etcd, self.guard = node, etcd, guard
        self.done: Settings = {"revision": 0}  # of the orders that this primary has carried out, and their problems
        self.is_logical = all_parameters(SETTINGS).get("wal_level") == "logical"
        self.slots: Optional[list[str]] = [] if self.is_logical else None
        self.lost_slots: list[str] = []
        self.marks: Settings = {}  # of the roles' passwords, as a standby has last seen them
        self.stuck_at, self.version = "", MEMBER.version()
        self.wish = ""  # "upgrade", "clone" or "restart": what Patroni has to end for
        self.is_over = threading.Event()

    def orders(self) -> Settings:
        return dict(json.loads(self.etcd.get(ORDERS) or "{}"))

    def passwords(self) -> Settings:
        return dict(self.orders().get("passwords") or first_passwords())

    def write_configuration(self) -> bool:
        """Returns whether it has changed."""
        tags = {"orders": self.done, "generation": self.orders().get("generation", 0), "slots": self.slots,
                "disk_is_full": self.guard.is_full, "wal_keep_size": megabytes(disk_bytes() // 20, 32, 1024),
                "version": SETTINGS.get("version"), "lost_slots": self.lost_slots}
        with suppress(ValueError):  # a clone may be bringing the file
            if lineages := MEMBER.lineages():
                tags["lineages"] = lineages
        server = configure_server(self.etcd.address, self.passwords(), self.guard.parameters())
        return put_file(Path("patroni.yml"),
                        json.dumps(configure(self.node, self.etcd.address, server, tags), ensure_ascii=False))

    # ---- On the primary ----

    def carry_out_orders(self, retries: bool) -> None:
        """Each new primary does so again: they don't wait for a standby, so a failover may have lost them."""
        text, revision = self.etcd.keys.get(ORDERS, ("", 0))
        if not text or revision == self.done["revision"] and not (retries and self.done["problems"]):
            return
        if MEMBER.query("SELECT pg_is_in_recovery()") == "f":
            orders = json.loads(text)
            problems = set_logins(MEMBER, orders["passwords"]) | extend_all(MEMBER, orders.get("extensions", []))
            if MEMBER.answers():
                self.done = {"revision": revision, "problems": problems}

    def check_upgrade(self) -> None:
        """While the cluster still serves. An order may be left from an update that was rolled back."""
        wanted = self.etcd.get(UPGRADE)
        versions = {str(json.loads(text).get("tags", {}).get("version")) for key, (text, _) in self.etcd.keys.items()
                    if key.startswith(PATRONI + "members/")}
        if versions == {wanted} and is_outdated(MEMBER) and MEMBER.answers():
            try:
                require_trust(MEMBER)
                upgrade_data(MEMBER, "--check").remove()
                MEMBER.query("CHECKPOINT")
                self.wish = "upgrade"
            except FAILURES as failure:
                self.etcd.change(UPGRADE, wanted, {UPGRADE: f"failed: {failure}"})
                self.etcd.refresh()

    # ---- On a standby ----

    def ask_primary(self, statement: str) -> str:
        primary = json.loads(self.etcd.get(f"{PATRONI}members/{self.etcd.get(PATRONI + 'leader')}"))
        return MEMBER.query(statement, PGHOST=urlsplit(primary["conn_url"]).hostname, PGCONNECT_TIMEOUT="5",
                            PGPASSWORD=self.passwords()["postgres"], PGSSLMODE="verify-ca", PGSSLROOTCERT=AUTHORITY)

    def segments_of_primary(self) -> list[str]:
        """The oldest first."""
        return self.ask_primary("SELECT name FROM pg_ls_waldir() WHERE length(name) = 24 AND NOT pg_is_in_recovery() "
                                "ORDER BY substr(name, 9)").split()

    def is_stranded(self) -> bool:
        """Whether it has stood still since the last time, at a place that the primary's log has no more."""
        before, self.stuck_at = self.stuck_at, ""
        if MEMBER.answers() and self.is_replicating():
            return False
        self.stuck_at = last_record(MEMBER)
        return before == self.stuck_at and segment_at(before.split()[1]) < self.segments_of_primary()[0][8:]

    def follow_passwords(self) -> None:
        """A session here could write after a promotion."""
        before, self.marks = self.marks, marks_of_roles(MEMBER)
        for role, mark in before.items():
            if mark and mark != self.marks.get(role):
                end_sessions(MEMBER, role)

    def fetch_log_of_slots(self) -> None:
        """A clone has the log only from its own beginning on, and a slot's reader may be further behind."""
        needed = MEMBER.query("SELECT min(restart_lsn) FROM pg_replication_slots WHERE slot_type = 'logical'")
        oldest = log_start(MEMBER)
        for name in reversed(self.segments_of_primary()) if needed and segment_at(needed) < oldest else []:
            if segment_at(needed) <= name[8:] < oldest:
                content = self.ask_primary(f"SELECT encode(pg_read_binary_file('pg_wal/{name}'), 'hex')")
                Path("segment").write_bytes(bytes.fromhex(content))
                MEMBER.run("sync", "segment")
                move_durably(Path("segment"), MEMBER.data / "pg_wal" / name)

    # ---- On both ----

    def is_replicating(self) -> bool:
        """A receiver that asks for a log which is gone streams too, for a moment."""
        return bool(MEMBER.query("SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync' UNION "
                                 "SELECT 1 FROM pg_stat_wal_receiver JOIN pg_stat_activity USING (pid) "
                                 "WHERE status = 'streaming' AND backend_start < now() - interval '2s'"))

    def watch_slots(self) -> None:
        """One that Patroni does not know would be lost at the next switchover, and its reader would miss changes."""
        known = json.loads(self.etcd.get(PATRONI + "config") or "{}").get("slots", {})
        rows = MEMBER.query("SELECT slot_name, wal_status FROM pg_replication_slots WHERE slot_type = 'logical' "
                            "AND NOT temporary AND slot_name !~ '^pg_[0-9]+_sync_' ORDER BY 1").split()
        states = dict(row.split("|") for row in rows)
        self.fetch_log_of_slots()
        self.lost_slots = [name for name in states if states[name] == "lost"]
        self.slots = [name for name in states if name in known]
        for name in set(states).difference(known, SETTINGS["shared"].get("slots", {})):
            say(f"the logical slot {name} is refused: name it in postgres.slots, so that it outlives a switchover")
            MEMBER.query(f"SELECT pg_terminate_backend(active_pid, 1000), pg_drop_replication_slot(slot_name) "
                         f"FROM pg_replication_slots WHERE slot_name = '{name}'")

    def look_after_copy(self, tick: int) -> None:
        is_seldom = not tick % SELDOM_TICKS
        former, is_standby = MEMBER.beside("former"), (MEMBER.data / "standby.signal").exists()
        if self.etcd.get(PATRONI + "leader") == self.node and not is_standby:
            self.carry_out_orders(is_seldom)
            self.check_upgrade()
        else:
            self.done = {"revision": 0}
        if is_standby and MEMBER.version() != self.version:  # Patroni has cloned the data of an older one
            self.wish = "restart"
        if is_seldom and is_standby and self.is_stranded():
            if shutil.disk_usage(".").free > size_of(MEMBER.data, "--exclude=pg_wal") * 1.5:
                self.wish = "clone"
        if is_seldom:
            renew_slots(MEMBER)
            if is_standby:
                self.follow_passwords()
            else:
                close_databases(MEMBER)
        if former.data.exists() and self.is_replicating():
            former.remove()
        if self.is_logical and not tick % SLOTS_TICKS:
            self.watch_slots()

    def run(self) -> None:
        """A failure is told only if it comes again and again: the server may be starting or stopping."""
        ticks, last, repeats = count(1), "", 0
        while not self.wish and not self.is_over.wait(TICK_S):
            try:
                self.look_after_copy(next(ticks))
            except (Failure, OSError, ValueError, LookupError) as error:
                last, repeats = repr(error), repeats + 1 if repr(error) == last else 0
                if repeats == SELDOM_TICKS:
                    say(f"the upkeep of this copy keeps failing: {error}")
