"""Writes the `files` of the settings, as root, into directories that services may control."""
import os
import shutil
import stat
import subprocess
from contextlib import ExitStack, suppress
from typing import IO, Any

from .accounts import accounts, give, group, owners, uid_of
from .node import CONFIGURATION, DATA, IS_LOCAL, LOG, Refusal, remember, require, state, stem
from .store import copy

OWN_DIRECTORIES = CONFIGURATION + "/", DATA + "/", LOG + "/"


def reach(path: str, stack: ExitStack) -> str:
    """Makes the file's directory, and returns a path of it that nobody can redirect until `stack` ends.

    A link is followed only in a directory that no service can change.
    """
    base = next((own for own in OWN_DIRECTORIES if path.startswith(own)), "/")
    place, flags = base, 0
    for name in path[len(base):].split("/"):
        with suppress(FileExistsError):
            os.mkdir(place)
        parent = os.open(place, os.O_PATH | os.O_DIRECTORY | flags)
        stack.callback(os.close, parent)
        if owners() and base == DATA + "/":
            give(parent)
        info = os.fstat(parent)
        flags = os.O_NOFOLLOW if accounts and (info.st_uid or info.st_mode & 0o22) else 0
        place = f"/proc/self/fd/{parent}/{name}"
    return place


def has_content(place: str, digest: str) -> bool:
    with suppress(OSError), open(os.open(place, os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
        return copy(file, os.fstat(file.fileno()).st_size) == digest
    return False


def is_intact(place: str, digest: str, service: str) -> bool:
    """At a node's start its provider may have given a file of root's to the services."""
    return has_content(place, digest) and (not service or os.lstat(place).st_uid == uid_of(service))


def write_file(path: str, place: str, digest: str, mode: int, text: Any, service: str) -> None:
    new = os.path.dirname(place) + "/.memories-new"
    with suppress(FileNotFoundError):
        os.unlink(new)
    try:
        with open(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as file:
            if text is None:
                with open("objects/" + digest, "rb") as source:
                    shutil.copyfileobj(source, file)
            elif isinstance(text, str):
                file.write(text.encode())
            else:
                shutil.copyfileobj(text, file)
            if service:
                os.chown(file.fileno(), uid_of(service), -1)
            elif owners() and path.startswith(CONFIGURATION + "/") and not mode & 4:
                os.chown(file.fileno(), owners()[0], group())
                mode |= 0o40 if owners()[1:] else 0
            os.chmod(file.fileno(), mode)
            if owners() and not service and path.startswith(DATA + "/"):
                give(file.fileno())
            file.flush()
            os.fsync(file.fileno())
        os.rename(new, place)
    except OSError:
        os.unlink(new)
        raise


def write_among_data(name: str, content: IO[bytes]) -> None:
    """For the updater's own files, which backups are to have."""
    write_file(f"{DATA}/{name}", f"{DATA}/{name}", "", 0o600, content, "")
    directory = os.open(DATA, os.O_RDONLY)
    os.fsync(directory)
    os.close(directory)


def open_among_data(name: str) -> IO[bytes]:
    file = open(f"{DATA}/{name}", "rb", opener=lambda path, flags: os.open(path, flags | os.O_NOFOLLOW | os.O_NONBLOCK))
    if not stat.S_ISREG(os.fstat(file.fileno()).st_mode):
        file.close()
        raise OSError(f"{name} is not a file")
    return file


def borrow(path: str) -> None:
    """On somebody else's machine, node/scripts/guest.sh saves what is there, and restores it when the node leaves."""
    guest = f"/usr/local/lib/{stem()}/guest"
    if os.path.exists(guest):
        require("\n" not in path, f"{path!r} has a line break")
        result = subprocess.run([guest, "borrow_for_shipment", path], stderr=subprocess.PIPE)
        require(not result.returncode, result.stderr.decode(errors="replace").strip())


def is_outdated(path: str, file: Any, written: Any) -> bool:
    """For a file that has changed or whose node has other owners. These don't get what all may read in %c, and a
    program from there must not lose its file while it runs.
    """
    digest, mode, _, service = file
    stays_roots = path.startswith(CONFIGURATION + "/") and mode & 4 and not service
    before = written.get(path, [])
    return not stays_roots or before[:2] != [digest, mode] or isinstance(before[-1], int)  # a service's uid


def put_files(files: dict[str, Any], is_start: bool = False) -> None:
    """Writes the files that have changed or get other owners, and at a start also those that a program has changed.

    Those that are no longer wanted are removed from the node's own directories, unless a program has changed them.
    """
    written = state["written"]
    wanted = {path: [*file[:2], uid_of(file[3]) if file[3] else owners()] for path, file in files.items()}
    changed = [path for path in {**written, **wanted} if written.get(path) != wanted.get(path)]
    if changed:  # If the work is cut off, a mode of None makes the next call look at these again.
        remember(written={**written, **{path: [{**written, **wanted}[path][0], None] for path in changed}})
    for path in {**written, **wanted} if is_start else changed:
        is_own = path.startswith(OWN_DIRECTORIES)
        try:
            with ExitStack() as stack:
                if path in files:
                    require(is_own or not IS_LOCAL, f"{path} is outside of %c, %d and %l")
                    if not is_own and path in changed:
                        borrow(path)
                    place = reach(path, stack)
                    is_due = path in changed and is_outdated(path, files[path], written)
                    if is_due or not is_intact(place, files[path][0], files[path][3]):
                        write_file(path, place, *files[path])
                elif is_own and os.path.isfile(path) and has_content(place := reach(path, stack), written[path][0]):
                    os.unlink(place)
        except OSError as error:
            raise Refusal(422, f"can't write {path}: {error.strerror}")
    if changed:
        remember(written=wanted)
