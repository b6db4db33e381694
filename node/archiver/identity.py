"""Credentials without keys: those of the node's role, and those of the operator's login to a cloud."""
import http.client
import subprocess
import time

from postgresql.server import Failure
from .bucket import HTTP_SILENCE_S, HttpRequest, HttpsClient

METADATA_ADDRESS = "169.254.169.254"
# For each status, how long to wait for another. With 410, Azure's service is being updated for up to 70 seconds.
ROLE_PATIENCE_S = {400: 15, 404: 15, 410: 70}
ROLE_PAUSES_S = 1, 2, 4, 8, 15, 15, 15, 15
LOGIN_TIMEOUT_S = 60
BRIEF_USE_S = 120  # for credentials that their source renews a few minutes before they expire


class MetadataClient(HttpsClient):
    def connect(self) -> http.client.HTTPConnection:
        return http.client.HTTPConnection(self.host, timeout=HTTP_SILENCE_S)


def ask_metadata(method: str, target: str, headers: dict[str, str]) -> bytes:
    """A role that was just attached to the machine takes some seconds to appear."""
    operation = "get the credentials of backup.archive.role"
    client = MetadataClient(METADATA_ADDRESS)
    request = HttpRequest(method, target, headers | {"connection": "close"})

    answer = client.send(operation, request)
    waited_s = 0
    for pause_s in ROLE_PAUSES_S:
        if waited_s >= ROLE_PATIENCE_S.get(answer.status, 0):
            break

        time.sleep(pause_s)
        waited_s += pause_s
        answer = client.send(operation, request)
    return answer.content(operation)


def ask_login(*command: str) -> str:
    """Returns the output of a vendor's command."""
    try:
        return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=True,
                              timeout=LOGIN_TIMEOUT_S).stdout.strip()
    except (OSError, subprocess.SubprocessError):
        raise Failure(f"`{' '.join(command)}` returned no credentials; log in with {command[0]}, or give keys with "
                      "--secret archive-keys=FILE") from None
