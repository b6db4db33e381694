"""Waiting, commands and requests, for the day of faults and for ../sequences."""
import base64
import http.client
import json
import os
import pathlib
import ssl
import subprocess
import time
from typing import Any, Callable, TypeVar

Result = TypeVar("Result")
Word = str | pathlib.Path

# To end what hangs, as in tests/env.sh
PATIENCE_S = 60 * int(os.environ.get("CK_TIMEOUT_MULTIPLIER", 5))
TROUBLE = (OSError, http.client.HTTPException)


def wait_until(what: str, condition: Callable[[], Result | None], longest_pause_s: float = 0.5) -> Result:
    """Returns what the condition has returned."""
    deadline, pause_s = time.monotonic() + PATIENCE_S, 0.05
    while not (result := condition()):
        assert time.monotonic() < deadline, f"still not true: {what}"
        time.sleep(pause_s)
        pause_s = min(pause_s * 1.5, longest_pause_s)
    return result


def run(*words: Word) -> str:
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    assert done.returncode == 0, f"{' '.join(map(str, words))} has ended with {done.returncode}: {done.stderr}"
    return done.stdout


def memories(*words: Word) -> Any:
    return json.loads(run("memories", *words, "--json"))


def exchange(connection: http.client.HTTPConnection, method: str, path: str, body: str | None = None,
             token: str | None = None) -> bytes:
    connection.request(method, path, body, {"Authorization": f"Bearer {token}"} if token else {})
    reply = connection.getresponse()
    text = reply.read()
    if not 200 <= reply.status < 300:
        raise http.client.HTTPException(f"{reply.status} {text[:200]!r}")
    return text


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def trust(secrets: pathlib.Path, as_client: bool) -> ssl.SSLContext:
    """In a deployment's authority, whatever address a node has."""
    tls = ssl.create_default_context(cafile=secrets / "ca.crt")
    tls.check_hostname = False
    if as_client:
        tls.load_cert_chain(secrets / "client.crt", secrets / "client.key")
    return tls
