"""Credentials that expire, and their renewal."""
import json
import threading
import time
from typing import Callable, Generic, Optional, TypeVar

from postgresql.server import Failure

Credential = TypeVar("Credential")


class Renewed(Generic[Credential]):
    """`obtain` returns a credential, and the seconds for which to use it."""

    def __init__(self, obtain: Callable[[], tuple[Credential, float]]) -> None:
        self.obtain = obtain
        self.credential: Optional[Credential] = None
        self.since = self.until = 0.0
        self.lock = threading.Lock()

    def current(self) -> Credential:
        with self.lock:
            now = time.time()
            if self.credential is None or not self.since <= now < self.until:
                self.credential, usable_s = self.obtain()
                self.since, self.until = now, now + usable_s
            return self.credential


def parse_access_token(operation: str, body: bytes) -> tuple[str, float]:
    """An answer of OAuth 2. The token is used for half of its lifetime."""
    try:
        answer = json.loads(body)
        return str(answer["access_token"]), float(answer["expires_in"]) / 2
    except (ValueError, KeyError, TypeError):
        raise Failure(f"can't {operation}: the response contains no access token") from None
