"""Work that goes on after a method has returned. Python waits for it before the program ends."""

import logging
import os
import threading
from typing import Callable, List, Optional

from ._call import Call, Document, Settings, find_record, make_call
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
        self.state_dir = _state_dir(settings)
        self._work = work
        self._call: Optional[Call] = None
        self._unwanted = False
        # Not Thread.join: when Ctrl-C ends that, Python before 3.13 takes the thread for ended too.
        self._over = threading.Event()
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
            self._over.set()

    def _take_call(self, call: Call) -> None:
        self._call = call

    def is_for(self, deployment: str) -> bool:
        """Whether a method's argument means this deployment. The beginning of its id may be the name of another."""
        if not isinstance(deployment, str) or not deployment:
            return False
        if deployment in (self._id, self._name):
            return True
        record = find_record(self._settings, deployment) if self._id.startswith(deployment) else None
        return record is not None and record["id"] == self._id

    def wait(self, is_needless: Callable[[], bool] = lambda: False) -> None:
        """Waits for its end."""
        while not is_needless() and not self._over.wait(LOOK_AGAIN_S):
            pass

    def stop(self) -> None:
        """Ends it: what comes next does the rest of its work, or makes it needless."""
        self._unwanted = True
        while not self._over.is_set():
            if self._call:
                self._call.cancel()
            self._over.wait(LOOK_AGAIN_S)


def go_on(settings: Settings, deployment: Document, work: Callable[[Call], object]) -> None:
    """Starts work for a deployment."""
    job = Job(settings, deployment, work)
    with _lock:
        _jobs.append(job)
        job.thread.start()


def _jobs_of(settings: Settings) -> List[Job]:
    with _lock:
        jobs = list(_jobs)
    return [job for job in jobs if job.state_dir == _state_dir(settings)]


def settle(settings: Settings, deployment: str, *, stop: bool = False) -> None:
    """Waits until nothing goes on for a deployment. stop: ends it."""
    for job in _jobs_of(settings):
        if not job.is_for(deployment):
            continue
        if stop:
            job.stop()
        job.wait()


def settle_all(settings: Settings) -> None:
    """Waits until nothing goes on in the state directory."""
    for job in _jobs_of(settings):
        job.wait()


def wait_for_name(settings: Settings, name: str, call: Call) -> None:
    """Waits for the deletion of a deployment that has this name, or until the call is cancelled."""
    for job in _jobs_of(settings):
        if job.freed_name == name:
            job.wait(lambda: call.is_cancelled)
