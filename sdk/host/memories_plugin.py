"""The host's services for a plugin of memories that is written in Python; see plugins-any-language.md."""
from __future__ import annotations

import binascii
import json
import os
import sys
import threading
import time
from contextlib import suppress
from typing import Any, Callable
from urllib.parse import urlsplit

Json = Any
Slot = Callable[[Json], Json]

_CODES = {400: "invalid", 401: "denied", 402: "quota", 403: "denied", 404: "not-found", 408: "transient",
          409: "conflict", 410: "not-found", 412: "conflict", 422: "invalid", 423: "conflict", 429: "throttled"}

_slots: dict[str, Slot] = {}
# The plugin and its children must not disturb the protocol: they print to standard error, and read nothing.
_answers, _messages, _lock = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "w"), threading.RLock()
os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
os.dup2(2, 1)


class Failure(Exception):
    """Fails a slot that raises it. `details` are those of the message `fail`: where, hint, cause, …"""

    def __init__(self, code: str, message: str, **details: Json) -> None:
        super().__init__(message)
        self.details = {"code": code, "message": message, **details}
        self.answer: Json = None  # from `api`: the response's JSON
        self.headers: dict[str, str] = {}  # and its headers, by their names in lower case


def _encode(value: object) -> Json:
    if not isinstance(value, bytes):
        raise TypeError(f"a value of type {type(value).__name__} can't be converted to JSON")
    return {"base64": binascii.b2a_base64(value, newline=False).decode()}


def _decode(value: Json) -> bytes:
    return value.encode() if isinstance(value, str) else binascii.a2b_base64(value["base64"])


def _tell(service: str, argument: Json) -> None:
    with _lock:
        print(json.dumps({service: argument}, default=_encode), file=_messages, flush=True)


def _ask(service: str, argument: Json) -> Json:
    with _lock:
        _tell(service, argument)
        return json.loads(_answers.readline())


def log(text: str, level: str = "info") -> None:
    _tell("log", {"level": level, "text": text})


def cancelled() -> bool:
    return bool(_ask("cancelled", {}))


def secret(reference: str) -> str:
    return str(_ask("secret", reference))


def http(requests: list[Json]) -> list[Json]:
    """Sends the requests side by side. Each response has its `body` as bytes, and parsed as `json` or None."""
    responses: list[Json] = _ask("http", requests)
    for response in responses:
        response.update(body=_decode(response["body"]), json=None)
        with suppress(ValueError):
            response["json"] = json.loads(response["body"])
    return responses


def api(method: str, url: str, body: Json = None, headers: dict[str, str] | None = None) -> Json:
    """Sends one request with a body of JSON, and returns the response's JSON. Any status but 2xx raises a Failure."""
    lines = [f"{name}: {value}" for name, value in (headers or {}).items()]
    request = {"method": method, "url": url, "headers": lines}
    if body is not None:
        request.update(body=json.dumps(body), headers=[*lines, "Content-Type: application/json"])

    response, = http([request])
    if response["status"] // 100 != 2:
        raise _failure_of(method, url, response)
    return response["json"]


def _failure_of(method: str, url: str, response: Json) -> Failure:
    """The message leaves out the URL's account and query, which may have a token."""
    status, parts = response["status"], urlsplit(url)
    request = f"{method} {parts.netloc.rpartition('@')[2]}{parts.path}"
    if not status:
        return Failure(response["error_code"] or "transient", f"{request} received no response",
                       cause=response["error"], effect="none" if response["sent"] else "refused")

    code = _CODES.get(status, "transient" if status >= 500 else "failed")
    cause = "".join(chr(byte) if 32 <= byte < 127 else " " for byte in response["body"][:400])
    headers = {name: value.strip() for name, _, value in (line.partition(":") for line in response["headers"])}
    pause = headers.get("retry-after", "")
    outcome = "was rate limited" if status == 429 else "has failed"
    failure = Failure(code, f"{request} {outcome}", http_status=status, cause=cause or None,
                      request_id=response["request_id"],
                      retry_after_ms=1000 * min(int(pause), 86400) if pause.isdecimal() else 0)
    failure.answer, failure.headers = response["json"], headers
    return failure


def run(commands: list[Json]) -> list[Json]:
    """Runs the commands side by side. Each result has its `output` as bytes."""
    return [{**result, "output": _decode(result["output"])} for result in _ask("run", commands)]


def stream(piece: bytes | str, node: str | None = None) -> bool:
    """Sends a piece of a log or a backup. Returns whether more is wanted."""
    return bool(_ask("stream", {"node": node, "bytes": piece}))


def spec(**outline: Json) -> None:
    """Answers `plan` with an outline, to which memories adds the configuration's network and machines."""
    _tell("spec", outline)


def progress(operation: Json, text: str) -> None:
    _tell("progress", {"index": operation["index"], "text": text})


def operation_result(operation: Json, state: str, outputs: Json = None, poll_after_ms: int = 0) -> None:
    _tell("operation_result",
          {"index": operation["index"], "state": state, "outputs": outputs, "poll_after_ms": poll_after_ms})


def operation_failed(operation: Json, failure: Failure) -> None:
    _tell("fail", {"index": operation["index"], **failure.details})


def slot(function: Slot) -> Slot:
    """Makes a function the slot of its name. It gets the request, and returns the result or None."""
    _slots[function.__name__] = function
    return function


def _enforce_rules(name: str) -> None:
    """Ends a slot that breaks a rule which `memories-plugin check` can't see from another process."""
    def refuse_input(event: str, arguments: tuple[object, ...]) -> None:
        is_import = event == "open" and str(arguments[0]).endswith((".pyc", ".py", sys.argv[0]))  # or a traceback
        if event in ("open", "socket.connect", "subprocess.Popen", "os.system") and not is_import:
            sys.exit(f"the plugin called {event}({arguments[0]!r}), but a pure slot may read only its request")

    def refuse_sleep(seconds: Any) -> None:
        if sys._getframe(1).f_globals["__name__"] != "subprocess":
            sys.exit("the plugin waits in time.sleep: return poll_after_ms instead")

    if name in ("plan", "lower"):
        sys.addaudithook(refuse_input)
    if name not in ("logs", "objects"):
        setattr(time, "sleep", refuse_sleep)


def main(description: Json, **identity: Json) -> None:
    """Runs the slot that memories asks for. `identity`: version, licence, and perhaps homepage and concurrent."""
    name, request = sys.argv[1], json.loads(_answers.readline())
    _slots["describe"] = lambda request: {"version": 1, **description}
    if name == "query":
        return _tell("plugin", {"abi_minor": 4, "slots": list(_slots), **identity})
    if os.environ.get("MEMORIES_PLUGIN_CHECK"):
        _enforce_rules(name)
    _answer(_slots[name], request)


def driver(description: Json, create: Slot, list_machines: Slot, delete: Slot, power: Slot | None = None,
           **identity: Json) -> None:
    """In place of `main`, for a machine driver: see drivers.md. Only `list_machines` has a result."""
    name, request = sys.argv[1], json.loads(_answers.readline())
    functions = {"create": create, "list": list_machines, "delete": delete, **({"power": power} if power else {})}
    if name == "query":
        return _tell("plugin", {"abi_minor": 5, "slots": list(functions), "driver": description, **identity})
    _answer(functions[name], request, has_result=name == "list")


def _answer(function: Slot, request: Json, has_result: bool = True) -> None:
    try:
        result = function(request)
    except Failure as failure:
        return _tell("fail", failure.details)
    if has_result and result is not None:
        _tell("result", result)
