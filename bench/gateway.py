"""Measures a node's gateway with h2load, before a target that answers at once; see gateway.sh."""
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

ROUNDS = 5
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
BARE = """
defaults
    mode http
    timeout client 1m
    timeout connect 3s
    timeout server 1m
frontend site
    bind 127.0.0.1:{port} ssl crt {pair} alpn h2,http/1.1
    log stdout format raw local0
    option httplog
    option forwardfor
    default_backend target
backend target
    {reuse}
    server target 127.0.0.1:{target}
"""
NGINX = """
daemon off;
pid nginx.pid;
worker_processes auto;
events {{}}
http {{
    access_log access.log combined buffer=64k;
    client_body_temp_path body;
    proxy_temp_path proxy;
    fastcgi_temp_path fastcgi;
    scgi_temp_path scgi;
    uwsgi_temp_path uwsgi;
    keepalive_requests 1000000;
    upstream target {{
        server 127.0.0.1:{target};
        keepalive 64;
        keepalive_requests 1000000;
    }}
    server {{
        listen 127.0.0.1:{port} ssl http2;
        ssl_protocols TLSv1.3;
        ssl_certificate {pair};
        ssl_certificate_key {pair};
        location / {{
            proxy_pass http://target;
            proxy_http_version 1.1;
            proxy_set_header Connection "";
            proxy_set_header X-Forwarded-For $remote_addr;
        }}
    }}
}}
"""
CADDY = """{{
    admin off
    auto_https off
    servers {{
        protocols h1 h2
    }}
}}
https://:{port} {{
    bind 127.0.0.1
    tls {pair} {pair}
    log {{
        output stdout
    }}
    reverse_proxy 127.0.0.1:{target} {{
        transport http {{
            compression off
            keepalive_idle_conns_per_host 64
        }}
    }}
}}
"""
NO_REUSE = "http-reuse never\n    option http-server-close"  # the least that a new connection for each write costs
CLIENTS_BY_KIND = {"GET by HTTP/1.1": "--h1", "GET by HTTP/2": "-m1", "POST by HTTP/2": "-m1 -d /etc/debian_version"}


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
    places = dict.fromkeys(("TMPDIR", "XDG_CONFIG_HOME", "XDG_DATA_HOME"), directory)
    with tempfile.TemporaryFile(dir=directory) as log, subprocess.Popen(
            command, cwd=directory, env=os.environ | places, stdout=log, stderr=subprocess.DEVNULL) as process:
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


def processor_s(pids: list[int]) -> float:
    threads = (thread for pid in pids for thread in Path(f"/proc/{pid}/task").iterdir())
    return sum(int((thread / "schedstat").read_text().split()[0]) for thread in threads) / 1e9


def measure(port: int, pids: list[int], seconds: int, client: str) -> tuple[float, float]:
    """Requests a second, and microseconds of these processes for each."""
    before = processor_s(pids)
    report = subprocess.check_output(["h2load", f"-c{CLIENTS}", f"-D{seconds}", *client.split(), "--groups=X25519",
                                      f"--connect-to=127.0.0.1:{port}", f"https://{HOST}/api/notes"], text=True)
    count = re.search(r"([1-9]\d*) succeeded, 0 failed, 0 errored", report)
    if not count:
        sys.exit(report)
    return int(count[1]) / seconds, (processor_s(pids) - before) * 1e6 / int(count[1])


def start_contenders(stack: contextlib.ExitStack, program: str, target: int) -> dict[str, tuple[int, list[int]]]:
    """The port and the processes of each. All have the same certificate, and write their log to a file."""
    directory = stack.enter_context(tempfile.TemporaryDirectory(dir="/tmp"))
    pair = Path(directory, "pair.pem")
    pair.write_bytes(subprocess.check_output(MAKE_PAIR.split(), stderr=subprocess.DEVNULL))
    own, bare, fresh, nginx, caddy = (free_port() for _ in range(5))
    route = {"names": [HOST], "targets": [f"127.0.0.1:{target}"], "certificate": str(pair)}
    sites = {"http_port": free_port(), "https_port": own, "default_certificate": str(pair), "routes": [route]}
    Path(directory, "routes.json").write_text(json.dumps({"routes": [], "sites": sites}))
    Path(directory, "bare.cfg").write_text(BARE.format(port=bare, pair=pair, target=target, reuse="http-reuse always"))
    Path(directory, "fresh.cfg").write_text(BARE.format(port=fresh, pair=pair, target=target, reuse=NO_REUSE))
    Path(directory, "nginx.conf").write_text(NGINX.format(port=nginx, pair=pair, target=target))
    Path(directory, "Caddyfile").write_text(CADDY.format(port=caddy, pair=pair, target=target))
    contenders = {}
    for name, port, command in (
            ("the gateway", own, [program, "--ingress", "routes.json", "--port", "0"]),
            ("HAProxy", bare, ["haproxy", "-db", "-f", "bare.cfg"]),
            ("… without reuse", fresh, ["haproxy", "-db", "-f", "fresh.cfg"]),
            ("nginx", nginx, ["nginx", "-p", directory, "-c", "nginx.conf", "-e", "stderr"]),
            ("Caddy", caddy, ["env", "GOGC=400", "caddy", "run", "--config", "Caddyfile", "--adapter", "caddyfile"])):
        pid = stack.enter_context(running(command, directory, port, "https"))
        contenders[name] = port, [pid, *children(pid)]
    return contenders


def compare_peers(program: str, target: int, seconds: int) -> None:
    """They take turns, and a ratio is the median of those of the rounds."""
    with contextlib.ExitStack() as stack:
        contenders = start_contenders(stack, program, target)
        for kind, client in CLIENTS_BY_KIND.items():
            rounds = [[measure(port, pids, seconds, client) for port, pids in contenders.values()]
                      for _ in range(ROUNDS)]
            for i, name in enumerate(contenders):
                rate, cost = map(statistics.median, zip(*(results[i] for results in rounds)))
                ratio = statistics.median(results[0][1] / results[i][1] for results in rounds)
                print(f"{kind:15} {name:15} {rate:6.0f} requests/s {cost:6.1f} µs each; "
                      f"the gateway: {ratio:.2f} times that", flush=True)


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
    rate, cost = measure(port, pids, seconds, "--h1")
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
    print(*subprocess.check_output(["haproxy", "-v"], text=True).split()[:3])
    with haproxy(TARGET.format(port=target), target):
        for subject in sys.argv[3:] or ("peers", "sites"):
            {"peers": compare_peers, "sites": compare_sites}[subject](program, target, seconds)


if __name__ == "__main__":
    main()
