"""Calls into the library: each on a context of its own, so that any thread may make them; Ctrl-C ends them in order."""

import ctypes
import datetime
import json
import logging
import math
import os
import sys
import threading
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any, Callable, Dict, Iterable, List, NamedTuple, Optional, Tuple, Type, TypeVar, Union

from ._library import ContextOptions, EventFunction, PurposeStructure, library, take_text
from ._progress import TerminalProgress
from ._words import reword, reword_error
from .errors import MemoriesError, error_of

Result = TypeVar("Result")
Path = Union[str, "os.PathLike[str]"]
Document = Dict[str, Any]
Event = Dict[str, Any]
EventCallback = Callable[[Event], object]
Seconds = Union[float, datetime.timedelta, None]

LOOK_AGAIN_S = 0.2

_log = logging.getLogger("memories")

# Is told the id of the deployment that a call works on, with the first event that has it.
id_listener: ContextVar[Optional[Callable[[str], object]]] = ContextVar("id_listener", default=None)


class Purpose(NamedTuple):
    """Why a program works of its own accord."""

    program: str
    reason: str
    revision: int


@dataclass(eq=False)
class SharedState:
    """What takes the place of the two variables. A new passphrase replaces the former one here."""

    address: Optional[Path]
    passphrase: Optional[bytes] = field(repr=False)


class Settings(NamedTuple):
    """What all calls of a manager have in common."""

    state_dir: Optional[Path] = None
    plugin_path: Optional[Path] = None
    timeout: int = 0
    busy_timeout: int = 0
    on_event: Optional[EventCallback] = None
    isolate: Tuple[str, ...] = ()
    purpose: Optional[Purpose] = None
    state: Optional[SharedState] = None

    def for_going_on(self) -> "Settings":
        """Those for the rest of what a call has begun, which has changed the revision."""
        return self._replace(purpose=self.purpose._replace(revision=0)) if self.purpose else self


def encode(text: Optional[Path]) -> Optional[bytes]:
    """A text or a path for the library, which would end it at a NUL character."""
    if text is None:
        return None
    text = os.fspath(text)
    if "\0" in text:
        raise ValueError(f"{text!r} contains a NUL character")
    return text.encode(errors="surrogateescape")  # as Python has read a file name that is not UTF-8


def whole_seconds(name: str, time: Seconds) -> int:
    """A time for the library, rounded up, since 0 means none. ctypes would cut a number that does not fit."""
    seconds = time.total_seconds() if isinstance(time, datetime.timedelta) else 0 if time is None else time
    if not isinstance(seconds, (int, float)):
        raise TypeError(f"{name} must be a number of seconds or a timedelta, not {type(time).__name__}")
    if not seconds >= 0:
        raise ValueError(f"{name} can't be {seconds} seconds")
    return math.ceil(min(seconds, 2**32 - 1))


def strings(values: Optional[Union[str, Iterable[Path]]]) -> Any:
    """A list that ends with NULL, as C has it; a single text is a list of one."""
    if values is None:
        return None
    texts = [encode(value) for value in ([values] if isinstance(values, str) else values)]
    return (ctypes.c_char_p * (len(texts) + 1))(*texts, None)


def options_of(structure: Type[ctypes.Structure], *members: Any) -> Any:
    """A pointer to a structure of options. members: those behind its size."""
    return ctypes.byref(structure(ctypes.sizeof(structure), *members))


class Call:
    """A context and the error that it fills, for one call."""

    def __init__(self, settings: Settings, on_event: Optional[EventCallback]) -> None:
        self.library = library()
        self._lock = threading.Lock()  # cancel comes from other threads, maybe when all is over
        self._error = ctypes.c_void_p()
        self._on_event = on_event
        self._on_id = id_listener.get()
        self.problem: Optional[BaseException] = None
        self.is_cancelled = False
        self.deployment_id: Optional[str] = None  # of the result, or of what an error has left
        self._function = EventFunction(self._event) if on_event else EventFunction(0)
        options = ContextOptions(
            ctypes.sizeof(ContextOptions), 0, encode(settings.state_dir), encode(settings.plugin_path), self._function
        )
        self.context = self.made(self.library.memories_context_new(ctypes.byref(options), self.error))
        self.library.memories_context_set_timeout(self.context, settings.timeout)
        self.library.memories_context_set_busy_timeout(self.context, settings.busy_timeout)
        try:
            for plugin in settings.isolate:
                self.do("isolate_plugin", encode(plugin))
            if settings.state:
                self.do("context_set_state", encode(settings.state.address), settings.state.passphrase)
            if settings.purpose:
                program, reason, revision = settings.purpose
                purpose = options_of(PurposeStructure, 0, encode(program), encode(reason), revision)
                self.do("context_set_purpose", purpose)
        except BaseException:
            self.close()
            raise

    @property
    def error(self) -> Any:
        """The last argument of the library's functions."""
        return ctypes.byref(self._error)

    def _event(self, event: Any, _user_data: Any) -> None:
        if self._on_event is None or self.problem:
            return
        try:
            told = json.loads(event.contents.json)
            if self._on_id and told.get("deployment_id"):
                self._on_id(told["deployment_id"])
                self._on_id = None
            if told["event"] == "warning" and "text" in told:
                told["text"] = reword(told["text"])
            self._on_event(told)
        except BaseException as problem:  # of the user's function; it is raised where the call was made
            self.fail(problem)

    def guarded(self, take: Callable[..., object]) -> Callable[..., int]:
        """A callback for the library, whose user data are left out. The call ends when `take` returns True, or raises
        something: that is raised again where the call was made."""

        def callback(*arguments: Any) -> int:
            try:
                return int(take(*arguments[:-1]) is True)
            except BaseException as problem:
                self.fail(problem)
                return 1

        return callback

    def fail(self, problem: BaseException) -> None:
        """Ends the call, which raises `problem`."""
        self.problem = problem
        self.cancel()

    def cancel(self) -> None:
        """Asks the call to stop at the next safe point."""
        self.is_cancelled = True
        with self._lock:
            if self.context:
                self.library.memories_cancel(self.context)

    def get(self, function: str, *arguments: Any) -> int:
        """The object or text that memories_FUNCTION makes. arguments: those between the context and the error."""
        return self.made(getattr(self.library, f"memories_{function}")(self.context, *arguments, self.error))

    def ask(self, function: str, *arguments: Any) -> Any:
        """The same for a function that returns JSON."""
        return json.loads(take_text(self.get(function, *arguments)))

    def do(self, function: str, *arguments: Any) -> None:
        """The same for a function that returns 0 or a code."""
        self.check(getattr(self.library, f"memories_{function}")(self.context, *arguments, self.error))

    def made(self, result: Optional[int]) -> int:
        """What a function has returned, unless that is NULL: then its error is raised."""
        if result:
            return result
        self.raise_error()
        raise MemoryError

    def check(self, code: int) -> None:
        """The same for functions that return 0 or a code."""
        if code:
            self.raise_error()
            raise MemoryError

    def raise_error(self) -> None:
        """Raises what the library has said, if anything."""
        error, self._error = self._error, ctypes.c_void_p()
        if not error:
            return
        try:
            details = json.loads(take_text(self.library.memories_error_json(error)))
            text = take_text(self.library.memories_error_text(error)).strip()
        finally:
            self.library.memories_error_free(error)
        self.deployment_id = details.get("deployment_id")
        raise error_of(details, reword_error(details, text))

    def document(self, made: int, kind: str) -> Any:
        """The JSON of a result, which is freed. kind: as in memories_KIND_json."""
        try:
            document = json.loads(getattr(self.library, f"memories_{kind}_json")(made))
        finally:
            getattr(self.library, f"memories_{kind}_free")(made)
        if kind == "deployment":
            self.deployment_id = document.get("id")
        return document

    def close(self) -> None:
        """Frees the context."""
        with self._lock:
            context, self.context = self.context, 0
        self.library.memories_context_free(context)


def _make(call: Call, work: Callable[[Call], Result]) -> Result:
    try:
        result = work(call)
    except MemoriesError as error:
        if call.problem:
            raise call.problem from error
        raise
    finally:
        call.close()
    if call.problem:
        raise call.problem
    return result


def _make_interruptible(call: Call, work: Callable[[Call], Result]) -> Result:
    """Python runs signal handlers in its main thread and between two of its instructions only, so that a call there
    would keep Ctrl-C waiting. Another thread makes it instead."""
    results: List[Result] = []
    problems: List[BaseException] = []
    over = threading.Event()

    def run() -> None:
        try:
            results.append(_make(call, work))
        except BaseException as problem:
            problems.append(problem)
        over.set()

    # A second Ctrl-C ends the program at once: what was being done is on record.
    threading.Thread(target=run, name="memories", daemon=True).start()
    try:
        while not over.wait(LOOK_AGAIN_S):
            pass
    except BaseException as interrupt:
        while not over.wait(LOOK_AGAIN_S / 10):
            call.cancel()  # again and again: between two calls of the library it has no effect
        raise interrupt from (problems[0] if problems else None)
    if problems:
        raise problems[0]
    return results[0]


def _log_warning(event: Event) -> None:
    if event["event"] == "warning":
        _log.warning("%s", event.get("text", ""))


def make_call(
    settings: Settings,
    work: Callable[[Call], Result],
    title: Optional[str] = None,
    started: Optional[Callable[[Call], object]] = None,
) -> Result:
    """Does `work` on a new context. title: of work that takes long; unless the caller takes events, its progress is
    shown on the terminal, or else its warnings are logged. started: is given the call, for whoever wants to
    cancel it."""
    progress = None
    on_event = settings.on_event
    if title and not on_event and sys.stderr is not None and sys.stderr.isatty():
        progress = TerminalProgress(title, sys.stderr)
        on_event = progress.show
    elif title and not on_event:
        on_event = _log_warning
    call = Call(settings, on_event)
    if started:
        started(call)
    try:
        if threading.current_thread() is threading.main_thread():
            return _make_interruptible(call, work)
        return _make(call, work)
    except BaseException as problem:  # also Ctrl-C, and what the caller's function has raised
        if call.deployment_id and not hasattr(problem, "deployment_id"):
            vars(problem)["deployment_id"] = call.deployment_id
        raise
    finally:
        if progress:
            progress.close()


def ask_list(settings: Settings, function: str, *arguments: Any) -> List[Document]:
    """function: as in memories_FUNCTION."""

    def work(call: Call) -> Any:
        return call.ask(function, *arguments)

    documents: List[Document] = make_call(settings, work)
    return documents


def find_record(settings: Settings, deployment: str) -> Optional[Document]:
    """The one deployment that an id, a name or the beginning of an id means. No plugin is needed for it."""
    records = ask_list(settings, "records")
    found = [one for one in records if deployment in (one["id"], one.get("name"))]
    found = found or [one for one in records if one["id"].startswith(deployment)]
    return found[0] if len(found) == 1 else None
