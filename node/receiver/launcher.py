"""`launch %c NAME [STAND-IN…]`: waits for a service's settings, and becomes its program. The stand-in runs meanwhile.

It comes first in the script, so that it does not pay for the imports of the server.
"""
import _signal  # type: ignore
import _socket
import marshal
import os
import select
import sys
import time


def launch(configuration: str, name: str, *stand_in: str) -> None:
    directory = os.open(configuration + "/shipping", os.O_PATH)  # A socket's path may have only 107 bytes.
    child = 0
    while True:
        connection = _socket.socket(_socket.AF_UNIX)
        is_heard = not connection.connect_ex(f"/proc/self/fd/{directory}/{name}.socket")
        if stand_in and not child and not (is_heard and select.select([connection], [], [], 1)[0]):
            _signal.signal(_signal.SIGCHLD, lambda *_: sys.exit(1))
            child = os.posix_spawnp(stand_in[0], stand_in, os.environ)
        try:
            with open(connection.detach(), "rb") as answer:
                command, environment = marshal.loads(answer.read())
            break
        except (OSError, EOFError):  # The receiver has not started yet, or has ended.
            time.sleep(0.2 if child else 0.02)
    if child:
        _signal.signal(_signal.SIGCHLD, _signal.SIG_DFL)
        os.kill(child, _signal.SIGKILL)
        os.waitpid(child, 0)
    become(command, environment)


def enter(configuration: str, name: str, *command: str) -> None:
    """For `memories exec`, as root: runs a command with the variables of a service, if it has got some."""
    try:
        with open(configuration + "/shipping/private/variables", "rb") as file:
            variables = marshal.load(file)
    except (OSError, EOFError):
        variables = {}
    become(list(command), variables.get(name, {}))


def become(command: list[str], environment: dict[str, str]) -> None:
    for number in _signal.SIGPIPE, _signal.SIGXFSZ:  # Python ignores them, and exec would pass that on.
        _signal.signal(number, _signal.SIG_DFL)
    try:
        os.execvpe(command[0], command, {**os.environ, **environment})
    except OSError as error:
        sys.exit(f"memories: can't execute {command[0]}: {error.strerror}")


if sys.argv[1] == "launch":
    launch(*sys.argv[2:])
if sys.argv[1] == "enter":
    enter(*sys.argv[2:])
