"""Work that goes on after a method has returned. Python waits for it before the program ends."""

import logging
import os
import threading
from typing import Callable, List, Optional

from ._call import Call, Document, Settings, make_call
from .errors import Busy, Cancelled

_log = logging.getLogger("memories")
_lock = threading.Lock()
_jobs: List["Job"] = []

LOOK_AGAIN_S = 0.05


def _state_dir(settings: Settings) -> str:
    call = Call(Settings(settings.state_dir), None)
    try:
        return os.path.realpath(os.fsdecode(call.library.memories_context_state_dir(call.context)))
    finally:
        call.close()


class Job:
    """Finishes what has been begun for one deployment."""

    def __init__(self, settings: Settings, deployment: Document, work: Callable[[Call], object]) -> None:
        self._id: str = deployment["id"]
        self._name: Optional[str] = deployment.get("name")
        self.freed_name = self._name if deployment["status"] == "deleting" else None
        self._settings = settings
        self._state_dir = _state_dir(settings)
        self._work = work
        self._call: Optional[Call] = None
        self._unwanted = False
        self.thread = threading.Thread(target=self._run, name=f"memories {self._id}", daemon=False)

    def _run(self) -> None:
        """Errors are on record, in the deployment's status and audit trail, and go to the log "memories"."""
        try:
            make_call(self._settings, self._work, started=self._take_call)
        except Busy:  # somebody else has taken the work over
            pass
        except Cancelled as error:
            if not self._unwanted:
                _log.error("%s", error)
        except Exception as error:
            _log.error("%s", error)
        finally:
            with _lock:
                _jobs.remove(self)

    def _take_call(self, call: Call) -> None:
        self._call = call

    def is_for(self, settings: Settings, deployment: Optional[str]) -> bool:
        """Whether a method's argument may mean this deployment. None means all of the state directory."""
        fits = deployment in (None, self._name) or bool(deployment and self._id.startswith(deployment))
        return fits and self._state_dir == _state_dir(settings)

    def stop(self) -> None:
        """Ends it: what comes next does the rest of its work, or makes it needless."""
        self._unwanted = True
        while self.thread.is_alive():
            if self._call:
                self._call.cancel()
            self.thread.join(LOOK_AGAIN_S)


def go_on(settings: Settings, deployment: Document, work: Callable[[Call], object]) -> None:
    """Starts work for a deployment."""
    job = Job(settings, deployment, work)
    with _lock:
        _jobs.append(job)
        job.thread.start()


def settle(settings: Settings, deployment: Optional[str] = None, *, stop: bool = False) -> None:
    """Waits until nothing goes on for a deployment, or without one in the state directory. stop: ends it."""
    with _lock:
        jobs = [job for job in _jobs if job.is_for(settings, deployment)]
    for job in jobs:
        if stop:
            job.stop()
        else:
            job.thread.join()


def wait_for_name(settings: Settings, name: str) -> None:
    """Waits for the deletion of a deployment that has this name."""
    with _lock:
        jobs = [job for job in _jobs if job.freed_name == name and job.is_for(settings, name)]
    for job in jobs:
        job.thread.join()
