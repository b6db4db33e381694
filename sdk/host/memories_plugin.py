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

Json = Any
Slot = Callable[[Json], Json]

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


def _encode(value: object) -> Json:
    if not isinstance(value, bytes):
        raise TypeError(f"JSON has no {type(value).__name__}")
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
            sys.exit(f"it called {event}({arguments[0]!r}): a pure slot looks at nothing but its request")

    def refuse_sleep(seconds: Any) -> None:
        if sys._getframe(1).f_globals["__name__"] != "subprocess":
            sys.exit("it waits in time.sleep: answer with poll_after_ms instead")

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
    try:
        result = _slots[name](request)
    except Failure as failure:
        return _tell("fail", failure.details)
    if result is not None:
        _tell("result", result)
