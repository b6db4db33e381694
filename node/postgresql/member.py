"""A member of a cluster: its files, and the way to the etcd and the Patroni on its node."""
import base64
import http.client
import json
import os
import re
import ssl
import time
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Any

from .server import Server, say

HERE = Path(__file__).parent
SETTINGS = json.loads((HERE / "settings.json").read_text())
AUTHORITY, CERTIFICATE, KEY = (str(HERE.parent / "tls" / name) for name in ("ca.crt", "node.crt", "node.key"))
# We work in postgres/run, which has the socket.
MEMBER = Server(Path("../data"), SETTINGS["port"], f"/proc/{os.readlink('/proc/self')}/cwd", SETTINGS)
# Keys in etcd; docs/internals/formats.md describes ours.
ORDERS, UPGRADE, SUPERSEDED = "/memories/orders", "/memories/upgrade", "/memories/superseded"
PATRONI = "/service/postgres/"


@cache
def first_passwords() -> dict[str, str]:
    """They count until the orders have others."""
    tokens = {"postgres": "superuser", "replicator": "replicator", "app": "app"}
    return {role: (HERE / f"{token}.password").read_text() for role, token in tokens.items()}


@cache
def credentials() -> ssl.SSLContext:
    """An update may take the key away before it stops the service."""
    context = ssl.create_default_context(cafile=AUTHORITY)
    context.load_cert_chain(CERTIFICATE, KEY)
    return context


def ask(address: str, port: str, *request: Any) -> tuple[int, bytes]:
    context = credentials()
    with suppress(OSError, http.client.HTTPException):
        server = http.client.HTTPSConnection(address, SETTINGS[port], timeout=3, context=context)
        server.request(*request)
        response = server.getresponse()
        return response.status, response.read()
    return 0, b""


def encoded(**members: str) -> dict[str, str]:
    return {name: base64.b64encode(text.encode()).decode() for name, text in members.items()}


class Etcd:
    def __init__(self, address: str) -> None:
        self.address = address
        self.keys: dict[str, tuple[str, int]] = {}  # as last read, each with its revision

    def post(self, path: str, body: object) -> Any:
        status, answer = ask(self.address, "etcd_client_port", "POST", path, json.dumps(body))
        return json.loads(answer) if status == 200 else None

    def refresh(self) -> bool:
        """Returns whether it has a majority."""
        answer = self.post("/v3/kv/range", encoded(key="/memories/", range_end=PATRONI + "~"))
        if answer is not None:
            self.keys = {base64.b64decode(one["key"]).decode(errors="replace"):
                         (base64.b64decode(one.get("value", "")).decode(errors="replace"), int(one["mod_revision"]))
                         for one in answer.get("kvs", [])}
        return answer is not None

    def get(self, key: str) -> str:
        return self.keys.get(key, ("", 0))[0]

    def change(self, key: str, expected: str, values: dict[str, str]) -> bool:
        """Writes them all, if the key has this value. "" deletes one. False also if the outcome is unknown."""
        condition = {"target": "VALUE", **encoded(key=key, value=expected)}
        answer = self.post("/v3/kv/txn", {"compare": [condition], "success": [
            {"request_put": encoded(key=name, value=value)} if value else {"request_delete_range": encoded(key=name)}
            for name, value in values.items()]})
        return bool(answer and answer.get("succeeded"))

    def await_majority(self) -> None:
        say("waiting for a majority of etcd")
        while not self.refresh():
            time.sleep(0.3)
        # Until all founders are up, etcd claims to be 3.0, and Patroni would keep to that API for good.
        while not re.search(rb'"etcdcluster":"(?!3\.0\.)\d',
                            ask(self.address, "etcd_client_port", "GET", "/version")[1]):
            time.sleep(0.3)
