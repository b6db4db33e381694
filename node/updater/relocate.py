"""`relocate.py BUILDS`: adapts the build in the working directory to this node; saved_build.py runs it confined.

Links and texts, such as the scripts of a virtual environment, name the other node's path, which the file `origin` has.
"""
import os
import sys
from pathlib import Path


def relocate(old: bytes, new: bytes) -> None:
    for path in list(Path().rglob("*")) if old != new else []:
        if path.parts[1:2] == (".image",):  # An image knows nothing of the node, and its directories may be read-only.
            continue
        if path.is_symlink():
            target = os.readlink(bytes(path))
            path.unlink()
            os.symlink(target.replace(old, new), path)
        elif path.is_file() and path.stat().st_size < 1 << 25:
            text = path.read_bytes()
            if old in text and 0 not in text:
                path.write_bytes(text.replace(old, new))


if __name__ == "__main__":
    relocate(Path("origin").read_bytes(), os.fsencode(sys.argv[1]))
