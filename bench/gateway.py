"""Measures a node's gateway with wrk, before a target that answers at once; see gateway.sh."""
import concurrent.futures
import contextlib
import json
import os
import re
import socket
import ssl
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

ROUNDS = 3
CLIENTS = 32
SITE_ROUNDS = 9
IDLE_S = 2
HOST = "www.shop.example"
MAKE_PAIR = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop -keyout -"
TARGET = """
defaults
    mode http
    timeout client 1m
frontend target
    bind 127.0.0.1:{port}
    http-request return status 200 content-type text/plain string ok
"""


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


def wait_until(condition: Callable[[], object]) -> None:
    end = time.monotonic() + 60
    while not condition():
        if time.monotonic() > end:
            sys.exit("a program has not started")
        time.sleep(0.05)


def answers(port: int, scheme: str) -> bool:
    trusting = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    trusting.check_hostname, trusting.verify_mode = False, ssl.CERT_NONE
    with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)) as plain:
        with trusting.wrap_socket(plain) if scheme == "https" else plain as connection:
            connection.sendall(f"GET /api HTTP/1.0\r\nHost: {HOST}\r\n\r\n".encode())
            return b" 200 " in connection.recv(100)
    return False


@contextlib.contextmanager
def running(command: list[str], directory: str, port: int, scheme: str = "http") -> Iterator[int]:
    with subprocess.Popen(command, cwd=directory, env={**os.environ, "TMPDIR": directory},
                          stderr=subprocess.DEVNULL) as process:
        try:
            wait_until(lambda: answers(port, scheme))
            yield process.pid
        finally:
            process.terminate()


@contextlib.contextmanager
def haproxy(text: str, port: int) -> Iterator[int]:
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "haproxy.cfg").write_text(text)
        with running(["haproxy", "-db", "-f", "haproxy.cfg"], directory, port) as pid:
            yield pid


def children(pid: int) -> list[int]:
    return [int(child) for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]


@contextlib.contextmanager
def gateway(program: str, protocol: str, port: int, target: int) -> Iterator[int]:
    """Its second HAProxy has the target in its file."""
    routes = [{"port": port, "protocol": protocol, "targets": [f"127.0.0.1:{target}"]}]
    with tempfile.TemporaryDirectory(dir="/tmp") as directory:
        file = Path(directory, "routes.json")
        file.write_text(json.dumps({"routes": routes}))
        with running([program, "--ingress", str(file), "--port", "0"], directory, port) as pid:
            first = children(pid)
            time.sleep(1)
            file.write_text(json.dumps({"routes": routes, "hold_s": 60}))
            wait_until(lambda: first[0] not in children(pid))
            yield pid


def processor_s(pids: list[int]) -> float:
    threads = (thread for pid in pids for thread in Path(f"/proc/{pid}/task").iterdir())
    return sum(int((thread / "schedstat").read_text().split()[0]) for thread in threads) / 1e9


def measure(port: int, pids: list[int], seconds: int, scheme: str = "http") -> tuple[float, float]:
    """Requests a second, and microseconds of these processes for each."""
    before = processor_s(pids)
    report = subprocess.check_output(["wrk", "-t1", f"-c{CLIENTS}", f"-d{seconds}s", "--timeout", "30s",
                                      "-H", f"Host: {HOST}", f"{scheme}://127.0.0.1:{port}/api/notes"], text=True)
    count = re.search(r"([1-9]\d*) requests in", report)
    if not count or "errors" in report or "Non-2xx" in report:
        sys.exit(report)
    return int(count[1]) / seconds, (processor_s(pids) - before) * 1e6 / int(count[1])


def compare(program: str, protocol: str, target: int, seconds: int) -> None:
    with contextlib.ExitStack() as stack:
        port = free_port()
        parent = stack.enter_context(gateway(program, protocol, port, target))
        contenders = {"the gateway": (port, [parent, *children(parent)])}
        same = Path(f"/proc/{children(parent)[0]}/cwd/haproxy.cfg").read_text()
        files = {"HAProxy with the same file": same}
        if protocol == "http":
            reusing = same.replace("option http-server-close", "").replace("http-reuse never", "http-reuse always")
            files["HAProxy that reuses connections"] = reusing
        for name, text in files.items():
            port = free_port()
            contenders[name] = port, [stack.enter_context(haproxy(re.sub(r"fd@\d+", f"127.0.0.1:{port}", text), port))]
        began_s, parent_s = time.monotonic(), processor_s([parent])
        rounds = [[measure(*contender, seconds) for contender in contenders.values()] for _ in range(ROUNDS)]
        for name, results in zip(contenders, zip(*rounds)):
            rate, cost = map(statistics.median, zip(*results))
            print(f"{protocol:5} {name:32} {rate:8.0f} requests/s {cost:6.1f} µs each")
        share = (processor_s([parent]) - parent_s) / (time.monotonic() - began_s)
        pages = int(Path(f"/proc/{parent}/statm").read_text().split()[1])
        megabytes = pages * os.sysconf("SC_PAGESIZE") / 1e6
        print(f"{protocol:5} the steering process alone: {share:.2%} of a processor, {megabytes:.1f} MB", flush=True)


def settings_with_tls(pair: str, thumbprint: str, target: int) -> dict[str, tuple[int, dict[str, object]]]:
    """For each contender its port, and its settings. Challenges are answered, but nothing is ordered."""
    route: dict[str, object] = {"targets": [f"127.0.0.1:{target}"], "certificate": pair}
    acme = {"directory": f"https://127.0.0.1:{target}/", "email": "nobody@shop.example", "account_key": pair,
            "thumbprint": thumbprint, "peer_key": thumbprint, "state": thumbprint + ".state", "certificates": []}
    others = [route | {"names": [f"{label}.{i}.example" for label in "abc"]} for i in range(31)]
    port = free_port()
    contenders: dict[str, tuple[int, dict[str, object]]] = {
        "a port": (port, {"routes": [{**route, "port": port, "protocol": "http"}]})}
    wildcard = route | {"names": ["*.shop.example"], "path": "/api"}
    for name, routes in ("a site", [route | {"names": [HOST]}]), ("a wildcard among 32 sites", [*others, wildcard]):
        port = free_port()
        sites = {"http_port": free_port(), "https_port": port, "default_certificate": pair, "routes": routes}
        contenders[name] = port, {"routes": [], "sites": sites, "acme": acme}
    return contenders


def measure_beyond_idle(port: int, pids: list[int], seconds: int) -> tuple[float, float]:
    """Microseconds that a request by TLS adds, and the share of a processor that checks and steering take anyway."""
    before = processor_s(pids)
    time.sleep(IDLE_S)
    idle = (processor_s(pids) - before) / IDLE_S
    rate, cost = measure(port, pids, seconds, "https")
    return cost - idle * 1e6 / rate, idle


def compare_sites(program: str, target: int, seconds: int) -> None:
    """All run at the same time, so that whatever else the machine does affects them alike."""
    with tempfile.TemporaryDirectory(dir="/tmp") as directory, contextlib.ExitStack() as stack:
        pair, thumbprint = Path(directory, "pair.pem"), Path(directory, "thumbprint")
        pair.write_bytes(subprocess.check_output(MAKE_PAIR.split(), stderr=subprocess.DEVNULL))
        thumbprint.write_text("t" * 43)
        contenders = {}
        for name, (port, settings) in settings_with_tls(str(pair), str(thumbprint), target).items():
            file = Path(directory, f"{port}.json")
            file.write_text(json.dumps(settings))
            command = [program, "--ingress", str(file), "--port", "0"]
            pid = stack.enter_context(running(command, directory, port, "https"))
            contenders[name] = port, [pid, *children(pid)]
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor(len(contenders)))
        rounds = [list(pool.map(lambda each: measure_beyond_idle(each[0], each[1], seconds), contenders.values()))
                  for _ in range(SITE_ROUNDS)]
        for i, name in enumerate(contenders):
            cost, idle = map(statistics.median, zip(*(results[i] for results in rounds)))
            ratio = statistics.median(results[i][0] / results[0][0] for results in rounds)
            print(f"https {name:26} {cost:6.1f} µs each, {ratio:.2f} times a port's; idle: {idle:.1%} of a processor")


def main() -> None:
    program, seconds, target = os.path.abspath(sys.argv[1]), int(sys.argv[2]), free_port()
    with haproxy(TARGET.format(port=target), target):
        for subject in sys.argv[3:] or ("http", "auto", "tcp", "sites"):
            if subject == "sites":
                compare_sites(program, target, seconds)
            else:
                compare(program, subject, target, seconds)


if __name__ == "__main__":
    main()
