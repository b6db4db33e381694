"""New data: empty, out of a dump, or out of those of an earlier major version.

They are made in the directory `new`, and get their name when they are complete and durable. Until then the work can
begin again.
"""
import gzip
import os
import re
import shutil
from pathlib import Path

from .databases import icu_locale
from .loader import ANALYZE, convert
from .server import MIB, Failure, Server, identifier, move_durably, say, size_of
from .tuning import all_parameters, as_configuration

ALTERED = "postgresql.auto.conf"  # what ALTER SYSTEM has set
FIRST_STATEMENTS = "CREATE ROLE app LOGIN CREATEDB; CREATE DATABASE app OWNER app;"
UNTRUSTED_EXPRESSION = """
SELECT pg_describe_object(classid, objid, objsubid) FROM pg_depend WHERE (refclassid, refobjid) IN (
    SELECT tableoid, oid FROM pg_proc WHERE proowner IN (SELECT oid FROM pg_roles WHERE NOT rolsuper)
    UNION SELECT tableoid, oid FROM pg_operator WHERE oprowner IN (SELECT oid FROM pg_roles WHERE NOT rolsuper)
) AND (classid, objid) IN (
    SELECT tableoid, oid FROM pg_class WHERE relkind IN ('r', 'p', 'f')
    UNION SELECT d.tableoid, oid FROM pg_attrdef d, pg_attribute
        WHERE (adrelid, adnum) = (attrelid, attnum) AND attgenerated <> ''
) LIMIT 1
"""


def begin_data(server: Server, altered: str = "") -> Server:
    """What the data need, such as libraries and enough locks, they need while they are made too."""
    new = server.beside("new")
    new.remove()
    locale = ["--locale-provider=icu", f"--icu-locale={icu_locale(new)}"] if icu_locale(new) else []
    new.run("initdb", "-Upostgres", "-Areject", "-EUTF8", "--locale=C.UTF-8", "--data-checksums", "-N", *locale,
            new.data)
    quiet = {"fsync": "off", "archive_mode": "off", "wal_keep_size": 0, "default_transaction_read_only": "off"}
    (new.data / ALTERED).write_text(as_configuration(all_parameters(new.settings)) + altered + as_configuration(quiet))
    return new


def seal_data(new: Server, altered: str = "") -> None:
    (new.data / ALTERED).write_text(altered)
    new.run("initdb", "--sync-only", new.data)


def load_dump(new: Server, path: Path, is_trusted: bool) -> None:
    say("loading the database from the backup")
    with gzip.open(path) as dump:
        origin = re.search(rb"Dumped from database version (\d+)", dump.read(MIB))
        dump.seek(0)
        try:
            new.execute(convert(dump, is_trusted))
        except Failure as failure:
            remedy = "see that the node has the extensions that it uses (postgres.extensions), and disk space"
            if origin and int(origin[1]) > new.version():
                remedy = f"it needs postgres.version: {int(origin[1])}"
            elif origin and int(origin[1]) < new.version() and "does not exist" in str(failure):
                remedy = f"it may need postgres.version: {int(origin[1])}"
            elif re.search("permission denied|must be|superuser", str(failure)):
                remedy = "if you trust the code of all roles, postgres.trust_backups loads it as the superuser"
            raise Failure(f"PostgreSQL {new.version()} refuses the dump: {failure}; {remedy}")


# ---- Another major version ----

def is_outdated(server: Server) -> bool:
    return server.exists() and server.version() < int(server.settings.get("version", 0))


def require_trust(server: Server) -> None:
    """Of a server that runs. pg_upgrade creates tables as the superuser, which evaluates these expressions."""
    for database in [] if server.settings.get("trust_backups") else server.databases():
        if found := server.query(UNTRUSTED_EXPRESSION, database):
            raise Failure(f"the upgrade would run a role's code as the superuser, for {found} in the database "
                          f"{database}; if you trust that role, set postgres.trust_backups")


def run_pg_upgrade(server: Server, new: Server, *options: str) -> None:
    """The files are copied, not linked, so the former ones stay usable."""
    if shutil.disk_usage(".").free < size_of(server.data, "--exclude=pg_wal") * 1.1:
        raise Failure("the disk has no space for a second copy of the data")
    (new.data / "pg_hba.conf").write_text("local all all trust\n")  # pg_upgrade closes its socket to other accounts
    result = new.attempt("pg_upgrade", "-b", server.programs(), "-B", new.programs(), "-d", server.data.resolve(),
                         "-D", new.data.resolve(), "-p", server.port if "--check" in options else 1, "-P", 2,
                         "-j", os.cpu_count(), "-s", f"/proc/{os.readlink('/proc/self')}/cwd", *options,
                         PGHOST="", PGOPTIONS="")
    for script in Path("delete_old_cluster.sh"), Path("update_extensions.sql"):
        script.unlink(missing_ok=True)
    if result.returncode:
        reports = [path.read_text(errors="replace") for path in new.data.glob("pg_upgrade_output.d/*/*.txt")]
        for path in new.data.glob("pg_upgrade_output.d/*/log/*.log"):
            reports += re.findall("(?:ERROR|FATAL): .*", path.read_text(errors="replace"))[-1:]
        said = re.split(r" ok\n", result.stdout + result.stderr)[-1]
        raise Failure("pg_upgrade: " + " ".join(" ".join([re.sub(r"\S*pg_upgrade_output\S*", "", said), *reports])
                                                .split())[:1500])


def upgrade_data(server: Server, *options: str) -> Server:
    """Returns the new data, which have been seen to start. With the option --check the server may run."""
    altered = (server.data / ALTERED).read_text()
    new = begin_data(server, altered)
    try:
        run_pg_upgrade(server, new, *options)
        if "--check" not in options:
            with new.running_alone():
                for database in new.databases("datcollversion <> pg_database_collation_actual_version(oid)"):
                    name = identifier(database)  # a newer system may sort text in another order
                    new.query(f"REINDEX DATABASE {name}; ALTER DATABASE {name} REFRESH COLLATION VERSION", database)
                for database in new.databases():
                    new.query(ANALYZE.decode(), database)
            shutil.copy(server.data / "pg_hba.conf", new.data)
            seal_data(new, altered)
        return new
    except (Failure, OSError) as failure:
        new.remove()
        raise Failure(f"the data stay with PostgreSQL {server.version()}: {failure}")


def set_aside(server: Server) -> None:
    """They stay in `former` until those in their place work."""
    server.beside("former").remove()
    move_durably(server.data, server.beside("former").data)
