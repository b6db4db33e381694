"""A database cluster's directory, the programs of its version, and the way to its server."""
import gzip
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
import zlib
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import IO, Any, Callable, Iterable, Iterator, NamedTuple

Settings = dict[str, Any]  # spec.postgres
MIB = 1 << 20
LINEAGE = "memories.lineage"
# A socket's path may have only 107 bytes.
WORKING_DIRECTORY = "/proc/self/cwd"
# These override ALTER DATABASE and ALTER ROLE. PostGIS takes the path that a session begins with for the database's.
UNHINDERED = ('search_path="$user",public statement_timeout=0 lock_timeout=0 idle_session_timeout=0 '
              "local_preload_libraries= idle_in_transaction_session_timeout=0 default_transaction_read_only=off")
UNLOGGED = ("log_statement=none log_min_error_statement=panic log_min_duration_statement=-1 "
            "log_min_duration_sample=-1 log_transaction_sample_rate=0 pg_stat_statements.track=none")
PSQL = ["psql", "-XAtqw", "-vON_ERROR_STOP=1", "-vVERBOSITY=terse", "-cSET search_path = ''", "-f-"]


class Failure(Exception):
    pass


FAILURES = Failure, OSError, EOFError, zlib.error


def failure_of(messages: str) -> Failure:
    return Failure(" ".join(messages[max(0, messages.rfind("ERROR:")):].split())[:1000])


def say(text: str) -> None:
    with suppress(OSError):  # the log may be on a full disk
        print(f"memories: {text}", flush=True)


def identifier(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


def literal(text: str) -> str:
    return "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'"


def as_options(settings: str) -> str:
    return " ".join(f"--{one}" for one in settings.split())


def put_file(path: Path, text: str) -> bool:
    """Returns whether that has changed it. Otherwise nothing is written, so a full disk does not matter."""
    if path.exists() and path.read_text(errors="replace") == text:
        return False
    path.with_suffix(".tmp").write_text(text)
    path.with_suffix(".tmp").rename(path)
    return True


def move_durably(path: Path, target: Path) -> None:
    path.rename(target)
    subprocess.call(["sync", target.parent])


def size_of(directory: Path, *options: str) -> int:
    """Files come and go meanwhile."""
    return int(subprocess.run(["du", "-sB1", *options, directory], capture_output=True).stdout.split(b"\t")[0] or 0)


class Server(NamedTuple):
    data: Path  # relative to the working directory
    port: int
    host: str
    settings: Settings

    def beside(self, name: str) -> "Server":
        """A cluster in a directory beside this one's, which has its socket within, where no client finds it."""
        data = self.data.with_name(name)
        return self._replace(data=data, host=f"{WORKING_DIRECTORY}/{data}")

    def exists(self) -> bool:
        return (self.data / "PG_VERSION").exists()

    def version(self) -> int:
        """Data can be read only by the major version that has created them."""
        with suppress(FileNotFoundError, ValueError):
            return int((self.data / "PG_VERSION").read_text())
        installed = [int(path.parts[4]) for path in Path("/usr/lib/postgresql").glob("[1-9][0-9]/bin/postgres")]
        return int(self.settings.get("version", max(installed, default=0)))

    def programs(self) -> str:
        version = self.version()
        if not os.path.exists(f"/usr/lib/postgresql/{version}/bin/postgres"):
            raise Failure(f"the node lacks PostgreSQL {version or 'altogether'}; install postgresql"
                          f"{f'-{version}' * bool(version)} there. If its system has no such package, this adds a "
                          "source with all versions: /usr/share/postgresql-common/pgdg/apt.postgresql.org.sh")
        return f"/usr/lib/postgresql/{version}/bin"

    def variables(self, **more: str) -> dict[str, str]:
        return {"PATH": f"{self.programs()}:{os.defpath}", "PGHOST": self.host, "PGPORT": str(self.port),
                "PGUSER": "postgres", "PGDATABASE": "postgres", "PGOPTIONS": as_options(f"role=none {UNHINDERED}"),
                **more}

    def attempt(self, *command: object, text: str = "", **variables: str) -> "subprocess.CompletedProcess[str]":
        return subprocess.run(list(map(str, command)), env=self.variables(**variables), input=text,
                              capture_output=True, encoding="utf-8", errors="replace")

    def run(self, *command: object, text: str = "", **variables: str) -> str:
        """Returns the output of one of PostgreSQL's programs. text: its input."""
        program = self.attempt(*command, text=text, **variables)
        if program.returncode:
            raise failure_of(program.stderr or program.stdout or f"{command[0]} has failed")
        return program.stdout.strip()

    def query(self, statements: str, database: str = "postgres", **variables: str) -> str:
        """As the superuser. It is in no log, and waits for no standby, which may need its password first."""
        options = f"role=none {UNHINDERED} {UNLOGGED} synchronous_commit=local lock_timeout=20s"
        return self.run(*PSQL, text=statements, **{"PGDATABASE": database, "PGCLIENTENCODING": "UTF8", **variables},
                        PGOPTIONS=as_options(options + " client_min_messages=error"))

    def databases(self, condition: str = "true") -> list[str]:
        return self.query("SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 "
                          f"AND strpos(datname, chr(10)) = 0 AND {condition} ORDER BY oid").splitlines()

    def execute(self, script: Iterable[bytes], **variables: str) -> None:
        """Pipes a script of any length to psql, and passes its warnings on. One that breaks off is not committed."""
        with open(os.memfd_create("messages"), errors="replace") as messages:
            with subprocess.Popen(PSQL, env=self.variables(**variables), stdin=subprocess.PIPE,
                                  stdout=subprocess.DEVNULL, stderr=messages) as client:
                pipe: Any = client.stdin
                with suppress(BrokenPipeError), pipe:
                    pipe.writelines(script)
            messages.seek(max(0, messages.seek(0, os.SEEK_END) - 4096))
            said = messages.read()
        if client.returncode:
            raise failure_of(said)
        sys.stderr.write(re.sub(r"psql:<stdin>:\d+: ", "", said))

    @contextmanager
    def output_of(self, *command: str, **variables: str) -> Iterator[Any]:
        with subprocess.Popen(command, env=self.variables(**variables), stdout=subprocess.PIPE) as program:
            yield program.stdout
        if program.returncode:
            raise Failure(f"{command[0]} has failed")

    def dump(self, file: IO[bytes]) -> None:
        """All roles and databases, compressed. Another node has not the directories of tablespaces."""
        with self.output_of("pg_dumpall", "-w", "--no-tablespaces", "--lock-wait-timeout=300000") as output:
            with gzip.open(file, "wb", 1) as compressed:
                shutil.copyfileobj(output, compressed, MIB // 4)

    def answers(self) -> bool:
        return not self.attempt("pg_isready").returncode

    def control(self, name: str) -> str:
        return self.run("pg_controldata", self.data).partition(f"\n{name}:")[2].partition("\n")[0].strip()

    def lineages(self) -> Settings:
        """Of upgraded data: {their system identifier: the one that they had at first}."""
        with suppress(FileNotFoundError):
            return dict(json.loads((self.data / LINEAGE).read_text()))
        return {}

    def stop(self, number: int = signal.SIGQUIT) -> None:
        """After a reboot, a lock file may name any process."""
        with suppress(OSError, ValueError):
            pid = int((self.data / "postmaster.pid").read_text().partition("\n")[0])
            while self.data.samefile(f"/proc/{pid}/cwd"):
                os.kill(pid, number)
                os.kill(pid, signal.SIGCONT)
                time.sleep(0.1)

    def remove(self) -> None:
        self.stop()
        shutil.rmtree(self.data, ignore_errors=True)

    @contextmanager
    def running_alone(self, *options: str) -> Iterator["Server"]:
        """A server that only this account can reach, and that lets it in as any role."""
        alone = self.beside(self.data.name)
        put_file(self.data / "alone.conf", "local all all trust\n")
        for path in self.data / "postmaster.pid", *self.data.glob(".s.PGSQL.*"):
            path.unlink(missing_ok=True)
        command = ["setpriv", "--pdeathsig=QUIT", "postgres", f"-D{self.data}", "-h", "", "-k", WORKING_DIRECTORY,
                   f"--port={self.port}", f"--hba_file={self.data / 'alone.conf'}", "--log_min_messages=fatal",
                   *as_options(UNLOGGED).split(), "--max_logical_replication_workers=0", *options]
        with subprocess.Popen(command, env={"PATH": self.variables()["PATH"]}, stdout=sys.stderr) as process:
            try:
                while not alone.answers():
                    if process.poll() is not None:
                        raise Failure("PostgreSQL does not start; the lines above say why")
                    time.sleep(0.05)
                yield alone
            finally:
                process.send_signal(signal.SIGINT)
        (self.data / "alone.conf").unlink()


# ---- The process ----

def leave_root() -> None:
    """In a rootless node, root is the user who has deployed it, and there are no other accounts."""
    if os.getuid():
        return
    if Path("/proc/self/uid_map").read_text().split()[:2] == ["0", "0"]:
        raise Failure("PostgreSQL does not run as root, and this machine lets memories give it no account; "
                      "deploy as another user, or allow root to mount")
    arguments = Path("/proc/self/cmdline").read_bytes().split(b"\0")[1:-1]
    os.execvp("unshare", ["unshare", "--map-user=nobody", sys.executable, *map(os.fsdecode, arguments)])


def enter_as_owner(directory: str) -> None:
    """From the node's data directory. Root must not write where a service can lay links."""
    descriptor = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
    owner = os.fstat(descriptor)
    if not os.getuid() and owner.st_uid:
        os.setgroups(list({os.stat(".").st_gid, os.stat("..").st_gid} - {0}))  # a shared host has closed the way
        os.setgid(owner.st_gid)
        os.setuid(owner.st_uid)
    elif not os.getuid() and os.stat(".").st_uid:
        raise Failure(f"{directory} is not a directory of PostgreSQL's account")
    leave_root()
    os.fchdir(descriptor)


def run_program(main: Callable[..., object], *arguments: str) -> None:
    os.umask(0o77)
    try:
        main(*arguments)
    except FAILURES as error:
        sys.exit(f"memories: {error}")
