"""Loads many small spaces and a large one, searches them under a limit of memory, and prints what the server took."""
import argparse
import base64
import collections
import contextlib
import http.client
import itertools
import json
import os
import random
import re
import struct
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from harness import TOKEN, Server  # type: ignore

MIB = 1 << 20
WORDS = 50000
NOTE_WORDS = 25
POOL_NOTES = 20000  # each space draws its notes from these
AT_ONCE = 16


class Client:
    def __init__(self, server: Server) -> None:
        self.connection = http.client.HTTPConnection("127.0.0.1", server.port, timeout=600)

    def post(self, path: str, body: str, content_type: str = "application/json") -> tuple[int, Any]:
        headers = {"Authorization": f"Bearer {TOKEN}", "Content-Type": content_type}
        self.connection.request("POST", path, body.encode(), headers)
        response = self.connection.getresponse()
        return response.status, json.loads(response.read())


class Notes:
    """Texts by Zipf's law, and random vectors."""

    def __init__(self, dimensions: int) -> None:
        chance = random.Random(1)
        self.words = ["".join(chance.choices("bcdfghklmnprstvwaeiou", k=8)) for _ in range(WORDS)]
        weights = list(itertools.accumulate(1 / rank for rank in range(1, WORDS + 1)))
        self.texts = [" ".join(chance.choices(self.words, cum_weights=weights, k=NOTE_WORDS))
                      for _ in range(POOL_NOTES)]
        self.vectors = [self.random_vector(chance, dimensions) for _ in range(POOL_NOTES)]

    @staticmethod
    def random_vector(chance: random.Random, dimensions: int) -> str:
        numbers = [byte - 127.5 for byte in chance.randbytes(dimensions)]
        return base64.b64encode(struct.pack(f"<{dimensions}f", *numbers)).decode()

    def lines(self, first: int, count: int) -> str:
        return "\n".join(f'{{"id":"n{number}","text":"{self.texts[number % POOL_NOTES]}",'
                         f'"vector":"{self.vectors[number % POOL_NOTES]}"}}' for number in range(first, first + count))

    def query(self, number: int) -> str:
        """A hybrid search whose best hit is the note with this number."""
        words = self.texts[number % POOL_NOTES].split()[:8]
        return json.dumps({"query": " ".join(words), "vector": self.vectors[number % POOL_NOTES]})


@contextlib.contextmanager
def limited(mib: int) -> Iterator[Path | None]:
    """A new cgroup with this limit and without swap; None if none can be created."""
    top = Path("/sys/fs/cgroup")
    is_version_1 = (top / "memory").is_dir()
    group = (top / "memory" if is_version_1 else top) / f"memories-bench-{os.getpid()}"
    try:
        group.mkdir()
    except OSError:
        yield None
        return

    try:
        (group / ("memory.limit_in_bytes" if is_version_1 else "memory.max")).write_text(str(mib * MIB))
        with contextlib.suppress(OSError):
            (group / ("memory.swappiness" if is_version_1 else "memory.swap.max")).write_text("0")
        yield group
    finally:
        group.rmdir()


@contextlib.contextmanager
def measured(server: Server, what: str) -> Iterator[None]:
    """Prints a row of the table. The pages of files don't count: the kernel drops them when it needs the memory."""
    process = Path(f"/proc/{server.process.pid}")
    peaks: dict[str, int] = collections.defaultdict(int)
    is_over = threading.Event()

    def watch() -> None:
        while not is_over.wait(0.02):
            for name, value in re.findall(r"(?m)^(RssAnon|VmPTE|Threads):\s+(\d+)", (process / "status").read_text()):
                peaks[name] = max(peaks[name], int(value))

    watcher = threading.Thread(target=watch)
    began = time.monotonic()
    watcher.start()
    try:
        yield
    finally:
        is_over.set()
        watcher.join()

    mappings = len((process / "maps").read_text().splitlines())
    print(f"| {what} | {time.monotonic() - began:.0f} s | {peaks['RssAnon'] >> 10} MiB | {peaks['VmPTE'] >> 10} MiB "
          f"| {peaks['Threads']} | {len(os.listdir(process / 'fd'))} | {mappings} |", flush=True)


def load(client: Client, space: str, lines: str) -> None:
    status, answer = client.post(f"/v1/memories?space={space}", lines, "application/x-ndjson")
    assert status == 200, answer


def load_all(server: Server, notes: Notes, options: argparse.Namespace) -> None:
    client = Client(server)
    for space in range(options.spaces):
        load(client, f"user{space}", notes.lines(space * options.notes, options.notes))
    for first in range(0, options.large, 1000):
        load(client, "large", notes.lines(first, 1000))


def search_spaces(server: Server, notes: Notes, spaces: range, notes_each: int) -> list[float]:
    client, seconds = Client(server), []
    for space in spaces:
        began = time.monotonic()
        status, answer = client.post(f"/v1/search?space=user{space}", notes.query(space * notes_each))
        seconds.append(time.monotonic() - began)
        assert status == 200 and answer["memories"][0]["id"] == f"n{space * notes_each}", answer
    return sorted(seconds)


def search_with_all_words(server: Server, notes: Notes) -> str:
    status, answer = Client(server).post("/v1/search?space=large", json.dumps({"query": " ".join(notes.words)}))
    return f"{status} with a warning" if "warnings" in answer else str(status)


def run(server: Server, options: argparse.Namespace) -> None:
    notes = Notes(options.dimensions)
    print("| | time | peak heap | page tables | threads | descriptors | mappings |\n|---|---|---|---|---|---|---|")
    if not server.ask("GET", "/v1/spaces").json["spaces"]:
        with measured(server, f"load {options.spaces} spaces of {options.notes} notes, and one of {options.large}"):
            load_all(server, notes, options)

    with measured(server, "search each in turn"):
        cold = search_spaces(server, notes, range(options.spaces), options.notes)
    warm = search_spaces(server, notes, range(max(0, options.spaces - 100), options.spaces), options.notes)

    with ThreadPoolExecutor(AT_ONCE) as pool:
        shares = [range(first, options.spaces // 4, AT_ONCE) for first in range(AT_ONCE)]
        with measured(server, f"search a quarter of them, {AT_ONCE} at once"):
            list(pool.map(lambda share: search_spaces(server, notes, share, options.notes), shares))
        with measured(server, f"{AT_ONCE} queries of {WORDS} words at once in the large one"):
            results = collections.Counter(pool.map(lambda _: search_with_all_words(server, notes), range(AT_ONCE)))

    print(f"\nmedian of a search: {1000 * cold[len(cold) // 2]:.1f} ms that builds its index, "
          f"{1000 * warm[len(warm) // 2]:.1f} ms that has it; the long queries: {dict(results)}")
    print(*re.findall(r"(?m)^memories_(?:memory|index|store_bytes).*", server.ask("GET", "/metrics").body.decode()),
          sep="\n")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--spaces", type=int, default=20000)
    parser.add_argument("--notes", type=int, default=200, help="in each of them")
    parser.add_argument("--large", type=int, default=100000, help="notes in one more space")
    parser.add_argument("--dimensions", type=int, default=384)
    parser.add_argument("--memory-mib", type=int, default=256)
    parser.add_argument("--data", help="a directory that keeps the notes for the next run")
    options = parser.parse_args()

    with limited(options.memory_mib) as group:
        print(f"{options.memory_mib} MiB,", "by a cgroup\n" if group else "by --memory-mib, and not enforced\n")
        wrapper = ["sh", "-c", 'echo $$ >"$0" && exec "$@"', f"{group}/cgroup.procs"] if group else []
        arguments = [] if group else ["--memory-mib", str(options.memory_mib)]
        with Server(*arguments, "--request-timeout", "600", data=options.data, wrapper=wrapper) as server:
            run(server, options)


if __name__ == "__main__":
    main()
