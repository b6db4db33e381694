"""The Memories Server's ranking without HTTP, in a process of rank.c."""
import subprocess
from pathlib import Path

from contender import Call, process_time_s, stays_idle
from memories_server import body_of
from workload import Query


class Ranker:
    """It opens the store of a server, which must have stopped."""

    def __init__(self, program: Path, directory: Path) -> None:
        self.process = subprocess.Popen([program, directory / "data/notes"], env={"GLIBC_TUNABLES": ""},
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.ranking_s = 0.0

    def close(self) -> None:
        self.process.communicate()

    def settle(self) -> None:
        while not stays_idle(lambda: process_time_s(self.process.pid)):
            pass

    def processor_s(self) -> float:
        return self.ranking_s

    def prepare(self, query: Query) -> Call:
        line = body_of(query) + b"\n"

        def call() -> list[str]:
            assert self.process.stdin and self.process.stdout
            self.process.stdin.write(line)
            self.process.stdin.flush()
            time_ns, *ids = self.process.stdout.readline().decode().split()
            self.ranking_s += int(time_ns) / 1e9
            return ids

        return call
