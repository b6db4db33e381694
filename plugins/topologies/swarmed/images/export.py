"""Writes the archive of an image to standard output, without some of its layers. It runs on a node that has the image.

    export.py IMAGE DIGEST...

Docker 25 and later name a layer's file after its digest. Earlier versions don't, so there each file is read first.
"""
from __future__ import annotations

import hashlib
import http.client
import os
import socket
import sys
import tarfile
import tempfile
from typing import IO

ENGINE_SOCKET = "/run/docker.sock"
PIECE_BYTES = 1 << 20
IN_MEMORY_BYTES = 8 << 20


class Engine(http.client.HTTPConnection):
    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.connect(ENGINE_SOCKET)


def add_unless_omitted(target: tarfile.TarFile, member: tarfile.TarInfo, content: IO[bytes], omitted: set[str]) -> None:
    # The working directory is on the engine's disk, while /tmp may be in memory.
    with tempfile.SpooledTemporaryFile(IN_MEMORY_BYTES, dir=".") as copy:
        digest = hashlib.sha256()
        while piece := content.read(PIECE_BYTES):
            digest.update(piece)
            copy.write(piece)

        if digest.hexdigest() not in omitted:
            copy.seek(0)
            target.addfile(member, copy)


def filter_archive(source: tarfile.TarFile, target: tarfile.TarFile, omitted: set[str]) -> None:
    for member in source:
        name = os.path.basename(member.name)
        if name in omitted:
            continue

        content = source.extractfile(member) if member.isfile() else None
        if content and name == "layer.tar":
            add_unless_omitted(target, member, content, omitted)
        else:
            target.addfile(member, content)


def main(image: str, digests: list[str]) -> None:
    engine = Engine("docker")
    engine.request("GET", f"/images/{image}/get")
    response = engine.getresponse()
    if response.status != 200:
        sys.exit(f"HTTP status {response.status}: {response.read().decode(errors='replace')}")

    omitted = {digest.removeprefix("sha256:") for digest in digests}
    with tarfile.open(fileobj=response, mode="r|", bufsize=PIECE_BYTES) as source:
        with tarfile.open(fileobj=sys.stdout.buffer, mode="w|") as target:
            filter_archive(source, target, omitted)

    # This fails if the engine has broken off between two members, which tarfile takes for the end.
    response.read()


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:])
