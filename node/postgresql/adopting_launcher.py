"""The launcher of a cluster whose clients may create logical slots themselves (no rule drop_unnamed_slots).

Such a slot is added to Patroni's permanent slots with "adopted": true, so it survives a switchover. It is removed from
them when a client drops it. This is a script of its own because other bytes in the launcher restart every cluster.
"""
import json
import sys
from contextlib import suppress
from importlib import import_module
from typing import Any

from .keeper import Keeper
from .launcher import main
from .member import MEMBER, PATRONI, Etcd
from .server import Settings, literal, run_program, say
from .tuning import DiskGuard

# Without the slots that are still being created, and those of a subscription's initial copy.
LOGICAL_SLOTS = """SELECT json_object_agg(slot_name, slot) FROM pg_replication_slots slot WHERE slot_type = 'logical'
    AND NOT temporary AND slot_name !~ '^pg_[0-9]+_sync_' AND confirmed_flush_lsn IS NOT NULL"""


def parse_slots(answer: str) -> Settings:
    return dict(json.loads(answer or "{}"))


def usable_slots(slots: Settings) -> Settings:
    return {name: slot for name, slot in slots.items() if slot["wal_status"] != "lost"}


def configured_slots(config: Settings) -> Settings:
    return {name: slot for name, slot in config.get("slots", {}).items() if "adopted" not in (slot or {})}


def drop_slot(name: str) -> None:
    MEMBER.query("SELECT pg_terminate_backend(active_pid, 1000), pg_drop_replication_slot(slot_name) "
                 f"FROM pg_replication_slots WHERE slot_name = {literal(name)}")


class AdoptingKeeper(Keeper):
    """Patroni's `ignore_slots` protects a slot until it is adopted, so dropping slots is this class's job."""

    def __init__(self, node: str, etcd: Etcd, guard: DiskGuard) -> None:
        super().__init__(node, etcd, guard)
        with suppress(ValueError):  # there may be no primary
            if not self.primary_has_keeper():
                self.slots = None  # until it has copied the primary's slots
        self.configured = set(configured_slots(json.loads(etcd.get(PATRONI + "config") or "{}")))

    def adopt(self, config_text: str, slots: Settings) -> None:
        """Makes the adopted slots equal to the primary's. After a concurrent change, the next call does so."""
        config = json.loads(config_text)
        adopted = {name: {"database": slot["database"], "plugin": slot["plugin"], "adopted": True}
                   for name, slot in usable_slots(slots).items() if name not in self.configured}
        before, after = config.get("slots", {}), adopted | configured_slots(config)

        key = PATRONI + "config"
        if after != before and self.etcd.change(key, config_text, {key: json.dumps(config | {"slots": after})}):
            for name in set(after).difference(before):
                say(f"the logical slot {name} is adopted, and is copied to the standbys")

    def primary_has_keeper(self) -> bool:
        """A primary with the launcher of release 1.0 has none."""
        primary = json.loads(self.etcd.get(f"{PATRONI}members/{self.etcd.get(PATRONI + 'leader')}"))
        return "orders" in primary.get("tags", {})

    def watch_slots(self) -> None:
        config_text = self.etcd.get(PATRONI + "config")
        config = json.loads(config_text or "{}")
        if "ignore_slots" not in config:  # an update is turning adoption on or off
            return super().watch_slots()

        is_standby = MEMBER.query("SELECT pg_is_in_recovery()") == "t"
        slots, known = parse_slots(MEMBER.query(LOGICAL_SLOTS)), config.get("slots", {})
        for name, slot in list(slots.items()):
            is_unwanted = name not in known and (is_standby or name in self.configured)
            if is_unwanted or (is_standby and slot["wal_status"] == "lost"):  # Patroni then copies it again
                drop_slot(name)
                del slots[name]
        self.configured = set(configured_slots(config))

        needed: Settings = {}
        if not is_standby and self.etcd.get(PATRONI + "leader") == self.node:
            self.adopt(config_text, slots)
        elif not self.primary_has_keeper():
            needed = usable_slots(parse_slots(self.ask_primary(LOGICAL_SLOTS)))
            self.adopt(config_text, needed)

        self.fetch_log_of_slots()
        self.lost_slots = sorted(set(slots).difference(usable_slots(slots)))
        kept = [name for name in slots if name in known or name not in self.lost_slots]
        self.slots = sorted(kept) if set(needed).issubset(slots) else None


def let_clients_drop_slots() -> None:
    """Patroni would create a permanent slot again, which would then retain the log without a reader.

    Patroni has no setting against that. A version without this method runs unchanged.
    """
    modules: Any = sys.modules
    modules["OpenSSL"] = None  # see run_patroni
    handler_class = import_module("patroni.postgresql.slots").SlotsHandler
    ensure: Any = getattr(handler_class, "_ensure_logical_slots_primary", None)
    if not ensure:
        return

    def ensure_unless_adopted(handler: Any, slots: Settings) -> None:
        for name in list(slots):
            if slots[name].get("adopted") and not handler._replication_slots.get(name, {}).get("datoid"):
                del slots[name]
                handler._schedule_load_slots = True
        ensure(handler, slots)

    handler_class._ensure_logical_slots_primary = ensure_unless_adopted


if __name__ == "__main__":
    globals()["Keeper"] = AdoptingKeeper  # the joined modules share one namespace
    if sys.argv[1] == "patroni":
        let_clients_drop_slots()
    run_program(main, *sys.argv[1:])
