"""Writes the files that no later start can make again. This is not in server.py, whose text is in a bootstrap."""
import os
from pathlib import Path

from .server import move_durably


def put_durably(path: Path, text: str) -> None:
    """As put_file, but a power cut leaves the former file or the whole new one."""
    if path.exists() and path.read_text(errors="replace") == text:
        return

    with path.with_suffix(".tmp").open("w") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    move_durably(path.with_suffix(".tmp"), path)
