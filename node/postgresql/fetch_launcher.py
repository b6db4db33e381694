"""Runs a launcher that is too large for the node's user data, in place of this script (no rule ship_launcher).

The topology puts the launcher into etcd, with its fingerprint as the first line. The node keeps a copy.
"""
import base64
import http.client
import json
import os
import ssl
import sys
import time
from contextlib import suppress
from pathlib import Path


def read_launcher_from_etcd(address: str, port: int) -> bytes:
    """Empty if etcd does not answer, or has no launcher."""
    tls = Path(__file__).parent.parent / "tls"
    context = ssl.create_default_context(cafile=tls / "ca.crt")
    context.load_cert_chain(tls / "node.crt", tls / "node.key")

    with suppress(OSError, http.client.HTTPException, ValueError, LookupError):
        etcd = http.client.HTTPSConnection(address, port, timeout=3, context=context)
        etcd.request("POST", "/v3/kv/range", json.dumps({"key": base64.b64encode(b"/launcher").decode()}))
        return base64.b64decode(json.load(etcd.getresponse())["kvs"][0]["value"])
    return b""


def fetch_launcher(copy: Path, address: str) -> None:
    settings = json.loads(Path(__file__).with_name("settings.json").read_text())
    first_line = f"# {settings['launcher']}\n".encode()
    if copy.exists() and copy.read_bytes().startswith(first_line):
        return

    print("memories: waiting for the launcher in etcd", flush=True)
    while not (text := read_launcher_from_etcd(address, settings["etcd_client_port"])).startswith(first_line):
        time.sleep(0.3)

    os.umask(0o77)
    copy.parent.mkdir(parents=True, exist_ok=True)
    with open(copy.with_suffix(".tmp"), "wb") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    copy.with_suffix(".tmp").rename(copy)


def find_launcher() -> Path:
    """The service starts in the node's data directory, and its children in postgres/run."""
    if sys.argv[1:2] != ["serve"]:
        return Path("launcher")
    copy = Path("postgres/run/launcher")
    fetch_launcher(copy, sys.argv[3])
    return copy


exec(compile(find_launcher().read_bytes(), "launcher", "exec"))
