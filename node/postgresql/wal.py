"""What the files of the write-ahead log tell, also while no server runs."""
import re

from .server import Server

SEGMENT_BITS = 24  # initdb's default of 16 MiB


def segments_of(server: Server) -> list[str]:
    return sorted(path.name for path in server.data.glob("pg_wal/0*") if "." not in path.name)


def segment_at(place: str) -> str:
    """The last 16 digits of its name, which leave the timeline out."""
    high, low = (int(part, 16) for part in place.split("/"))
    return f"{high:08X}{low >> SEGMENT_BITS:08X}"


def log_start(server: Server) -> str:
    return min((segment[8:] for segment in segments_of(server)), default="")


def last_record(server: Server) -> str:
    """Its timeline and place. The last segments may be recycled ones, and pg_waldump always ends with an error."""
    for segment in reversed(segments_of(server)):
        last = server.run("sh", "-c", 'pg_waldump "$0" | grep "^rmgr: " | tail -n 1', server.data / "pg_wal" / segment)
        if place := re.search(" lsn: ([0-9A-F/]+)", last):
            return f"{segment[:8]} {place[1]}"
    return ""


def can_start(server: Server) -> bool:
    """After a copy or a rewind, backup_label names the checkpoint, and the log may yet come from the primary."""
    facts = server.attempt("pg_controldata", server.data)
    if facts.returncode or "CRC checksum does not match" in facts.stdout + facts.stderr:
        return False
    place = server.control("Latest checkpoint location")
    return (server.data / "backup_label").exists() or any(
        not server.attempt("pg_waldump", "--quiet", "--limit=1", f"--path={server.data}/pg_wal", f"--start={place}",
                           f"--timeline={int(segment[:8], 16)}").returncode
        for segment in segments_of(server) if segment[8:] == segment_at(place))


def renew_slots(server: Server) -> None:
    """Those that have lost their log. PostgreSQL 18 lets none use such a slot, and Patroni may not miss it."""
    server.query("SELECT pg_drop_replication_slot(slot_name), pg_create_physical_replication_slot(slot_name) "
                 "FROM pg_replication_slots WHERE wal_status = 'lost' AND NOT active AND slot_name ~ '^node[0-9]+$'")
