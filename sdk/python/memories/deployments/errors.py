"""What goes wrong, as exceptions."""

from typing import Any, Dict, List, Mapping, Optional, Type


class LibraryNotFound(ImportError):
    """libmemories-core is not here, or older than this package."""


class MemoriesError(Exception):
    """A call has failed. As a text it says what failed, where, why, and what to do next."""

    code: str
    """What kind of failure: "invalid", "busy", "denied", …"""
    message: str
    """What failed and why, one sentence."""
    where: Optional[str]
    """The place: a path in the configuration, a resource, a node."""
    cause: Optional[str]
    """The system's or the service's own words."""
    hint: Optional[str]
    """What to do next, with the methods and arguments of this package."""
    command_hint: Optional[str]
    """The same with the commands of `memories`, for a person at a terminal."""
    request_id: Optional[str]
    http_status: Optional[int]
    retryable: bool
    """Whether the same call is expected to work later."""
    deployment_id: Optional[str]
    """The deployment that was being worked on, when something of it is left."""
    output: Optional[str]
    """The last lines of the programs that are to blame."""
    holder: Optional[Dict[str, Any]]
    """Of Busy: who works on the deployment."""
    others: List["MemoriesError"]
    """What was found wrong together with this."""

    def __init__(self, details: Mapping[str, Any], text: Optional[str] = None) -> None:
        super().__init__(text or details["message"])
        self.code = details["code"]
        self.message = details["message"]
        self.where = details.get("where")
        self.cause = details.get("cause")
        self.hint = details.get("hint")
        self.command_hint = details.get("command_hint", self.hint)
        self.request_id = details.get("request_id")
        self.http_status = details.get("http_status")
        self.retryable = bool(details.get("retryable"))
        self.deployment_id = details.get("deployment_id")
        self.output = details.get("output")
        self.holder = details.get("holder")
        self.others = [error_of(other) for other in details.get("others", [])]

    def __reduce__(self) -> Any:
        details = {name: value for name, value in vars(self).items() if name != "others"}
        return _restore, (details, str(self), self.others)


class Invalid(MemoriesError, ValueError):
    """The configuration or an argument asks for something that can't be. Nothing was done."""


class NotFound(MemoriesError, LookupError):
    """There is no such deployment, plugin or file."""


class Busy(MemoriesError):
    """Somebody else works on the deployment: see `holder`."""


class Cancelled(MemoriesError):
    """The work was stopped; `resume` goes on with it."""


class TimedOut(MemoriesError, TimeoutError):
    """A time limit has passed; `resume` goes on with the work."""


class Unsupported(MemoriesError):
    """This topology, provider or machine can't do that."""


_CLASSES: Dict[str, Type[MemoriesError]] = {
    "invalid": Invalid,
    "not-found": NotFound,
    "busy": Busy,
    "cancelled": Cancelled,
    "timeout": TimedOut,
    "unsupported": Unsupported,
}


def error_of(details: Mapping[str, Any], text: Optional[str] = None) -> MemoriesError:
    """The exception for what memories_error_json and memories_error_text say."""
    return _CLASSES.get(details["code"], MemoriesError)(details, text)


def invalid(where: str, message: str, hint: str) -> MemoriesError:
    """An Invalid that this package has found itself, in the library's form."""
    details = {"code": "invalid", "where": where, "message": message, "hint": hint}
    return Invalid(details, f"{where}: {message}\n  {hint}")


def _restore(details: Mapping[str, Any], text: str, others: List[MemoriesError]) -> MemoriesError:
    error = error_of(details, text)
    error.others = others
    return error
