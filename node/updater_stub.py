"""The updater as the one text that receivers of all releases take. node/pack.py adds the zip of node/updater.

The receiver executes it, and then calls `handle` and `pause`. With `run`, `enter` or `attach` it is a program.
"""
import binascii
import os
import sys

DIGEST = ""
ZIP = ""


def mount_zip() -> None:
    """The zip stays in memory, since the disk may be full. A Python for old systems, as conda's is, has no memfd."""
    descriptor = os.memfd_create("updater.zip") if hasattr(os, "memfd_create") else os.open(
        "/dev/shm", os.O_TMPFILE | os.O_RDWR, 0o600)
    with open(descriptor, "wb", closefd=False) as file:
        file.write(binascii.a2b_base64(ZIP))
    sys.path.insert(0, f"/proc/self/fd/{descriptor}")
    for name in [name for name in sys.modules if name.partition(".")[0] == "updater"]:
        del sys.modules[name]  # These are left by an updater whose start has failed.


mount_zip()
if sys.argv[1] == "run":
    from updater.runner import run_as_requested
    os._exit(run_as_requested(*sys.argv[2:]))  # Relays may still be reading.
elif sys.argv[1] == "enter":
    from updater.container import enter
    enter(*sys.argv[2:])
elif sys.argv[1] == "attach":
    from updater.engine_attach import run_attached
    os._exit(run_attached(*sys.argv[2:]))  # The input may still be open.
else:
    from typing import IO

    from updater.handler import Handler
    from updater.layout import Layout
    handler = Handler(Layout.of_receiver(sys.argv[2:]))
    handler.start()
    pause = handler.pause

    def handle(request: str, body: IO[bytes]) -> object:
        """A path with a digest is unknown to every other updater, so the sender learns whether to send its own."""
        return handler.handle(request.replace(f"/v1/{DIGEST}/", "/v1/"), body)
