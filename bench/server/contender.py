"""What the benchmark needs of a server, and how it measures one's processes."""
import abc
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from workload import Note, Query

LIMIT = 10
PATIENCE_S = 3600
QUIET_S = 0.5

Hits = list[tuple[str, float]]
Call = Callable[[], list[str]]  # a search that is ready to be sent; it gives the ids of its hits


def rfc3339(time_s: int) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time_s))


def process_time_s(pid: int) -> float:
    """Of all its threads. This is the clock that clock_getcpuclockid(3) gives on Linux."""
    return time.clock_gettime(~pid << 3 | 2)


def stays_idle(processor_s: Callable[[], float]) -> bool:
    before_s = processor_s()
    time.sleep(QUIET_S)
    return processor_s() - before_s < QUIET_S / 200


class Contender(abc.ABC):
    def __init__(self, directory: Path) -> None:
        directory.mkdir(parents=True, exist_ok=True)
        self.directory = directory
        self.log = directory / "log"
        self.input = directory / "input"
        self.process: subprocess.Popen[bytes] | None = None

    @abc.abstractmethod
    def start(self) -> None:
        """Returns when it takes requests. The first start creates an empty store."""

    @abc.abstractmethod
    def write_input(self, notes: Iterator[Note], is_binary: bool) -> None:
        ...

    @abc.abstractmethod
    def load(self, is_binary: bool) -> None:
        """Returns when all notes of the input are on disk and in all indexes."""

    @abc.abstractmethod
    def search(self, query: Query) -> Hits:
        ...

    def prepare(self, query: Query) -> Call:
        return lambda: [note for note, _ in self.search(query)]

    def stop(self) -> None:
        if self.process:
            self.process.send_signal(signal.SIGINT)
            self.process.wait()
        self.process = None

    def await_log(self, is_ready: Callable[[str], object]) -> None:
        assert self.process
        while not is_ready(self.log.read_text()):
            if self.process.poll() is not None:
                raise SystemExit(f"a server did not start:\n{self.log.read_text()}")
            time.sleep(0.0002)

    def pids(self) -> list[int]:
        assert self.process
        pid = self.process.pid
        return [pid, *map(int, Path(f"/proc/{pid}/task/{pid}/children").read_text().split())]

    def processor_s(self) -> float:
        """Of the server's present processes, with all their threads; not of its client."""
        return sum(map(process_time_s, self.pids()))

    def memory_mb(self) -> float:
        """The proportional set size, in which what its processes share counts once."""
        lines = [line for pid in self.pids() for line in Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines()]
        return sum(int(line.split()[1]) for line in lines if line.startswith("Pss:")) * 1024 / 1e6

    def disk_mb(self) -> float:
        files = [path for path in (self.directory / "data").rglob("*") if "pg_wal" not in path.parts]
        return sum(path.stat().st_blocks for path in files) * 512 / 1e6
