"""`build: dockerfile`: the step that makes an image's files. container.py runs programs within them."""
from __future__ import annotations

import os
import pkgutil
import pwd
import re
import stat
import subprocess

from .base import remove, require
from .commands import run_tool
from .container import IMAGE
from .languages import shipped_text
from .layout import BUILDER
from .node import Node
from .recipes import EVERYTHING, Step
from .settings import Build
from .steps import is_kind, share_unchanged

BASES = "bases"  # among the builds


def image_step(node: Node, build: Build, tree: str) -> Step:
    """Options without a value take that of the variable."""
    require(os.path.isfile(f"{tree}/{build.dockerfile}"),
            f"build: there is no {build.dockerfile} in workload.directory; check the path and the ignore file")
    script = (pkgutil.get_data(__package__, "image.sh") or b"").decode()
    options = [f"--build-arg={name}" for name in {**(build.public or {}), **(build.environment or {})}]
    options += [f"--secret=id={name},env={name}" for name in build.secrets or {}]
    words = ["bash", "-c", script, "image.sh", node.layout.builds + BASES, build.dockerfile or "", *options]
    return Step([word.replace("%", "%%") for word in words], [EVERYTHING], [IMAGE], installs=True,
                name=["image", build.dockerfile or ""])


def lend_bases(node: Node, build: Build, tree: str) -> None:
    """The images that the node's own podman has, as from `podman pull` with a login, or from `podman load`."""
    home, directory = pwd.getpwuid(os.getuid()).pw_dir, node.layout.builds + BASES
    remove(directory)
    os.makedirs(directory)
    if os.path.isdir(home + "/.local/share/containers/storage" if os.getuid() else "/var/lib/containers/storage"):
        names = re.findall(r"(?im)^\s*FROM\s+(?:--\S+\s+)*(\w\S*)", shipped_text(tree, build.dockerfile or ""))
        for number, name in enumerate(dict.fromkeys(names)):
            archive = f"{directory}/{number}"
            if subprocess.run(["podman", "save", "--output", archive, name], env=dict(os.environ, HOME=home),
                              capture_output=True).returncode:
                remove(archive)
            else:
                os.chmod(archive, 0o644)


def seal_image(node: Node, key: str, running: list[str]) -> None:
    """A program may change any file of its own copy, by the group BUILDER. On the node only root can reach them."""
    image = f"{node.layout.builds}{key}/{IMAGE}"
    require(is_kind(image, stat.S_IFDIR) and is_kind(image + "/root", stat.S_IFDIR), "the image has no files")
    os.chmod(image, 0o700)
    if not os.getuid():
        run_tool(node, "chgrp", "-hR", str(BUILDER), image)
        run_tool(node, "chmod", "-R", "g=u", image + "/root")
    for other in (f"{node.layout.builds}{each}/{IMAGE}" for each in running if each != key):
        if os.path.isdir(other):
            share_unchanged(other + "/root", image + "/root")
