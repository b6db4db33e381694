"""For programs that look after deployments without a person, as `memories agent` does."""

import copy
import os
from contextlib import contextmanager
from typing import Iterator, List, Sequence

from ._call import Call, Document, Purpose, ask_list, encode, make_call, strings
from .manager import DeploymentManager


class Caretaker(DeploymentManager):
    """A manager with the functions of memories/care.h."""

    @property
    def state_dir(self) -> str:
        """The absolute path of the state directory, which need not exist yet."""

        def work(call: Call) -> str:
            return os.fsdecode(call.library.memories_context_state_dir(call.context))

        return make_call(self._settings, work)

    @contextmanager
    def looking_after(self) -> Iterator[None]:
        """Declares for the time of a `with` statement that this program looks after the deployments. Meanwhile no
        status warns that nobody does, and no agent can start. Raises Busy if another program has declared it."""
        call = Call(self._settings, None)
        try:
            call.do("care_begin")
            yield
        finally:
            call.close()

    def get_records(self) -> List[Document]:
        """Like list_deployments, but no provider and no node is asked. Each also has its goal ("running", "stopped"
        or "deleted") and its revision, a number that grows whenever somebody begins to work on it; while nobody
        does, last_work tells of the work that began last (memories/care.h)."""
        return ask_list(self._settings, "records")

    def get_care(self, deployment: str) -> Document:
        """What its configuration asks for: healing, scaling, backup, notify and alerts, with defaults filled in,
        times in seconds, and the values of secrets."""
        return self._ask("care", encode(deployment))

    def get_alerts(self, deployment: str) -> Document:
        """{"alerts"}: those of `monitoring.alerts` that are raised, judged by the provider's metrics; and a "warning"
        if some can't be judged. For deployments whose care has "alerts_need_metrics"."""
        return self._ask("alerts", encode(deployment))

    def claim(self, deployment: str) -> None:
        """Tells a team's other machines, for the next minutes, that this one looks after a shared deployment. Fails
        with the code "conflict" if another one does."""
        self._do("care_claim", encode(deployment))

    def add_remark(self, deployment: str, program: str, text: str) -> None:
        """Adds a line to its events, also while others work on it. The text must not contain secrets."""
        self._do("remark", encode(deployment), encode(program), encode(text))

    def set_warnings(self, deployment_id: str, texts: Sequence[str]) -> None:
        """Sets what its status adds to the warnings in other processes, while one looks after the state directory."""
        self._do("care_warn", encode(deployment_id), strings(texts))

    def with_purpose(self, program: str, reason: str, revision: int = 0) -> "Caretaker":
        """A caretaker whose work shows its reason, such as "replacing node2", in the events and in `memories list`.
        Work without a purpose waits for it, and stopping and deleting interrupt it. revision: the one of get_records
        on which the decision rests; a method raises Busy if there has been any work since, an earlier method's too."""
        if not 0 <= revision < 2**63:
            raise ValueError(f"{revision} is not a revision")
        other = copy.copy(self)
        other._settings = self._settings._replace(purpose=Purpose(program, reason, revision))
        return other
