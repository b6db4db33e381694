"""Moves a standalone deployment's databases to the PostgreSQL cluster that it `uses`."""
import os
from itertools import chain
from pathlib import Path

from .durable import put_durably
from .foreign import COUNT_TABLES, adopt
from .loader import ANALYZE
from .server import PSQL, Failure, Server, identifier, literal, move_durably, say
from .single import CONFIGURATION, LIVE, MOVED, SETTINGS_OF_APP, SINGLE, take_home

# Names the databases that an unfinished move has found empty, and the state of the source. It becomes MOVED.
MOVING = Path("moving")
# The last transaction's number changes with each write.
SOURCE_STATE = "SELECT system_identifier, pg_snapshot_xmax(pg_current_snapshot()) FROM pg_control_system()"
TARGET_IDENTITY = """SELECT system_identifier, oid FROM pg_control_system(), pg_database
    WHERE datname = current_database()"""


def move_databases(source: Server, target: dict[str, str]) -> None:
    """Each goes in one transaction. The application's further databases keep their names."""
    def ask(statement: str, database: str = target["PGDATABASE"]) -> str:
        return source.run(*PSQL, text=statement, **{**target, "PGDATABASE": database})

    names = {name: target["PGDATABASE"] if name == "app" else name
             for name in source.databases("datname NOT IN ('postgres', 'template1')")}
    source_state = source.query(SOURCE_STATE)
    begun = MOVING.read_text().splitlines() if MOVING.exists() else []
    copies, complete = [], []
    for name in names.values():
        if not ask(f"SELECT 1 FROM pg_database WHERE datname = {literal(name)}"):
            ask(f"CREATE DATABASE {identifier(name)}; REVOKE ALL ON DATABASE {identifier(name)} FROM PUBLIC")
        copies.append(f"{source_state} {ask(TARGET_IDENTITY, name)}")
        if not int(ask(COUNT_TABLES, name)):
            continue
        if copies[-1] not in begun:
            raise Failure(f"its database {name} has tables already. Give them up with its action `drop database={name}`"
                          f", or go on with them alone by `uses: [{{name: …, database: {target['PGDATABASE']}}}]`")
        complete.append(name)
    put_durably(MOVING, "\n".join(copies))

    for own, name in names.items():
        if name in complete:
            source.execute([ANALYZE], **{**target, "PGDATABASE": name})
            continue
        for key, _, value in (line.partition("=") for line in source.query(SETTINGS_OF_APP, own).splitlines()):
            try:
                ask(f"SELECT set_config({literal(key)}, {literal(value)}, false);"
                    f"ALTER DATABASE {identifier(name)} SET {identifier(key)} FROM CURRENT")
            except Failure as failure:
                say(f"the setting {key} is left behind: {failure}")
        with source.output_of("pg_dump", PGDATABASE=own) as script:
            source.execute(chain([b"BEGIN;"], adopt(script, may_commit=False), [b"COMMIT;", ANALYZE]),
                           **{**target, "PGDATABASE": name})


def relay(*gateway: str) -> None:
    """The programs can reach neither database meanwhile, so no write is left behind."""
    if "MEMORIES_MOVE_TO" in os.environ and (LIVE / SINGLE.data).exists() and not (LIVE / MOVED).exists():
        take_home()
        say("moving the data of `database` to the cluster")
        hosts, _, ports = zip(*(node.rpartition(":") for node in os.environ["MEMORIES_MOVE_TO"].split()))
        target = {name: value for name, value in os.environ.items() if name.startswith("PG")} | {
            "PGHOST": ",".join(host.strip("[]") for host in hosts), "PGPORT": ports[0], "PGOPTIONS": "",
            "PGTARGETSESSIONATTRS": "read-write", "PGCONNECT_TIMEOUT": "5"}
        os.chmod(SINGLE.data, 0o700)
        options = [f"--config_file={CONFIGURATION.resolve()}"] if CONFIGURATION.exists() else []
        try:
            with SINGLE.running_alone(*options, "--autovacuum=off") as source:  # It would change SOURCE_STATE.
                move_databases(source, target)
        except Failure as failure:
            raise Failure(f"the data can't move to the cluster: {failure}")
        move_durably(MOVING, MOVED)
    os.execv(gateway[0], gateway)
