"""The service memories-database of a standalone. It begins in the node's data directory.
docs/internals/formats.md has its files.

    serve            creates the cluster if there is none, from the dump if there is one, and serves at $PGHOST
    relay COMMAND…   with `uses` in place of `database`: moves the data there, once, and becomes the gateway to them
    dump             before a backup, which takes the dump in place of the cluster
    tidy             after it
"""
import fcntl
import json
import os
import pwd
import re
import shlex
import shutil
import signal
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from urllib.parse import urlsplit

from .creation import ALTERED, FIRST_STATEMENTS, begin_data, is_outdated, load_dump, require_trust, seal_data
from .creation import set_aside, upgrade_data
from .databases import extend_all
from .durable import put_durably
from .names import AnyNameServer
from .postgis import open_topologies
from .server import Failure, leave_root, literal, move_durably, put_file, say
from .tuning import DiskGuard, as_configuration, asked_parameters, check_parameters, tuned_parameters

HOME, LIVE = ".database", ".database/live"
# The paths from here on begin in LIVE.
DUMP, SAVED_SETTINGS = Path("../dump.sql.gz"), Path("..", ALTERED)
CONFIGURATION, MOVED = Path("postgresql.conf"), Path("moved")
SINGLE = AnyNameServer(Path("cluster"), 5432, os.getenv("PGHOST", ""), json.loads(os.getenv("MEMORIES_POSTGRES", "{}")))
# Only the node's services can enter the socket's directory.
ACCESS = "local all postgres peer map=superuser\nlocal all app trust\nlocal all all scram-sha-256\n"
ACCESS_BY_TCP = "host all app 127.0.0.1/32 scram-sha-256\n"
ACCESS_FOR_SCANS = "local replication postgres peer map=superuser\n"
SETTINGS_OF_APP = """SELECT setting FROM pg_db_role_setting, unnest(setconfig) setting WHERE setting !~ 'read_only='
    AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
    AND setrole IN (0, 'app'::regrole) ORDER BY setrole, setdatabase"""
OF_INITDB = re.compile(r"^(shared_buffers = 128MB|max_wal_size = 1GB|min_wal_size = 80MB|\s*#).*\n", re.MULTILINE)


def configure(guard: DiskGuard) -> bool:
    """Returns whether something has changed. What a person has written into the cluster's own file counts."""
    edited = OF_INITDB.sub("", (SINGLE.data / CONFIGURATION).read_text(errors="replace"))
    edited = re.sub(r"(?m)^(\s*include\w*[\s=]*')(?!/)", rf"\1{SINGLE.data}/", edited)
    return put_file(CONFIGURATION, as_configuration(tuned_parameters(SINGLE.settings)) + edited + "\n" +
                    as_configuration(asked_parameters(SINGLE.settings) | guard.parameters()))


def put_access_first(rule: str) -> None:
    """Our two rules may stand in any order, so a start usually writes nothing."""
    path = SINGLE.data / "pg_hba.conf"
    text = path.read_text()
    if not text.replace(ACCESS_BY_TCP if rule == ACCESS_FOR_SCANS else ACCESS_FOR_SCANS, "").startswith(rule):
        put_durably(path, rule + text.replace(rule, ""))


def prepare_start(guard: DiskGuard) -> str:
    """Returns the option for its settings. The account has another name on each host."""
    os.chmod(SINGLE.data, 0o700)
    put_file(SINGLE.data / "pg_ident.conf",
             f'superuser root postgres\nsuperuser "{pwd.getpwuid(os.getuid()).pw_name}" postgres\n')
    put_access_first(ACCESS_FOR_SCANS)
    configure(guard)
    return f"--config_file={CONFIGURATION.resolve()}"


def create(is_trusted: bool) -> None:
    altered = SAVED_SETTINGS.read_text() if SAVED_SETTINGS.exists() else ""
    new = begin_data(SINGLE, altered)
    with new.running_alone():
        if DUMP.exists():
            load_dump(new, DUMP, is_trusted)
        else:
            new.query(FIRST_STATEMENTS)
    (new.data / "pg_hba.conf").write_text(ACCESS)
    seal_data(new, altered)
    move_durably(new.data, SINGLE.data)
    tidy()


def prepare_cluster(guard: DiskGuard) -> None:
    for server in SINGLE, SINGLE.beside("new"):  # pg_upgrade may have left theirs running
        server.stop()
    if not SINGLE.data.exists() and SINGLE.beside("former").exists():
        move_durably(SINGLE.beside("former").data, SINGLE.data)
    check_parameters(SINGLE)
    if not SINGLE.data.exists():
        try:
            create(SINGLE.settings.get("trust_backups", False))
        except Failure:
            if SAVED_SETTINGS.exists() or not DUMP.exists():
                raise
            create(is_trusted=True)  # as did the release that has made this backup
    if is_outdated(SINGLE):
        say(f"upgrading the data to PostgreSQL {SINGLE.settings['version']}")
        with SINGLE.running_alone(prepare_start(guard)) as alone:  # pg_upgrade takes only what was shut down
            require_trust(alone)
        new = upgrade_data(SINGLE, "-o", shlex.quote(prepare_start(guard)))
        set_aside(SINGLE)
        move_durably(new.data, SINGLE.data)
    extensions, created = SINGLE.settings.get("extensions", []), SINGLE.data / "memories.extensions"
    if extensions and not (created.exists() and created.read_text().split() == extensions):
        with SINGLE.running_alone(prepare_start(guard)) as alone:
            for database, problem in extend_all(alone, extensions).items():
                raise Failure(f"in the database {database}: {problem}")
        created.write_text(" ".join(extensions))
    if "postgis_topology" in extensions:
        try:
            with SINGLE.running_alone(prepare_start(guard)) as alone:
                open_topologies(alone)
        except Failure as failure:
            say(f"the application may lack its privileges for postgis_topology: {failure}")


# ---- Serving ----

def make_directory(path: str, mode: int) -> None:
    with suppress(FileExistsError):
        os.mkdir(path)
    if os.lstat(path).st_uid != os.getuid():
        raise Failure(f"{os.path.abspath(path)} belongs to another account")
    os.chmod(path, mode)


def take_home() -> int:
    """Returns a lock, which each process of the server has to inherit."""
    leave_root()
    signal.signal(signal.SIGINT, lambda *_: sys.exit(1))
    for path in HOME, LIVE:
        make_directory(path, 0o710)
    os.chdir(LIVE)
    lock = os.open(".", os.O_RDONLY)
    fcntl.flock(lock, fcntl.LOCK_EX)
    return lock


def prepare_tcp(guard: DiskGuard) -> list[str]:
    """Returns the server's options. Restored data have another node's password, so each start sets it."""
    url = urlsplit(SINGLE.settings.get("tcp_url", ""))
    if not url.password:
        return ["-h", ""]
    put_access_first(ACCESS_BY_TCP)
    with SINGLE.running_alone(prepare_start(guard)) as alone:
        alone.query(f"ALTER ROLE app PASSWORD {literal(url.password)}")
    Path(SINGLE.host, f".s.PGSQL.{SINGLE.port}").symlink_to(f".s.PGSQL.{url.port}")  # the port names the socket too
    return [f"-h{url.hostname}", f"-p{url.port}"]


def run_server(lock: int) -> int:
    guard = DiskGuard(SINGLE)
    prepare_cluster(guard)
    for path in MOVED, SINGLE.data / "postmaster.pid", *Path(SINGLE.host).glob(".s.PGSQL.*"):
        path.unlink(missing_ok=True)
    server = subprocess.Popen(["setpriv", "--pdeathsig=INT", f"{SINGLE.programs()}/postgres", f"-D{SINGLE.data}",
                               *prepare_tcp(guard), "-k", SINGLE.host, prepare_start(guard)], pass_fds=[lock])
    for number in signal.SIGINT, signal.SIGHUP:
        signal.signal(number, lambda number, _: server.send_signal(number))
    guard.start()
    while True:
        with suppress(subprocess.TimeoutExpired):
            return server.wait(0.5)
        with suppress(OSError, Failure):
            if configure(guard):
                server.send_signal(signal.SIGHUP)
            if SINGLE.beside("former").data.exists() and SINGLE.answers():
                SINGLE.beside("former").remove()


def serve() -> None:
    lock = take_home()
    is_outside = not SINGLE.host.endswith(LIVE)
    if is_outside:
        make_directory(SINGLE.host, 0o700)
    try:
        code = run_server(lock)
    finally:
        if is_outside:
            shutil.rmtree(SINGLE.host)
    sys.exit(128 - code if code < 0 else code)


# ---- Backups ----

def dump() -> None:
    """A copy must not write into the original's archive."""
    with open(DUMP.name, "wb") as file:
        try:
            SINGLE.dump(file)
        except Failure:
            raise Failure("the database can't be dumped; if it does not start, stop the deployment and back that up")
    SAVED_SETTINGS.write_text(re.sub(r"(?m)^archive_.*\n", "", (SINGLE.data / ALTERED).read_text()))
    os.rename(DUMP.name, DUMP)


def tidy() -> None:
    """A dump that has not been loaded yet is all that there is."""
    for path in Path(DUMP.name), *[DUMP, SAVED_SETTINGS] * SINGLE.exists():
        path.unlink(missing_ok=True)
