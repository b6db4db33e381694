"""The steps that build or fetch an image's files, with image.sh. container.py runs programs within them."""
from __future__ import annotations

import base64
import json
import os
import pkgutil
import pwd
import re
import stat
import subprocess
from dataclasses import replace

from .base import Refusal, read, remove, require
from .commands import run_tool
from .entering import key_of, pin_name
from .entry import CLOSED_ID, FIRST_ID, ID_COUNT, IMAGE, Container, has_container_ids, make_closed_directory
from .entry import read_image_file
from .languages import shipped_text
from .layout import BUILDER
from .manifest import entries
from .node import Node
from .recipes import EVERYTHING, Step
from .sandbox import ROOTS_CACHE
from .settings import Build, Settings, digest_in
from .steps import is_kind, run_step_in_space, share_unchanged
from .tools import DIGEST, read_choices

BASES = "bases"  # among the builds
FETCHING = "fetching"  # likewise: an image whose digest is not known yet
FETCH_TIMEOUT_S = 3600
LOGINS = "MEMORIES_LOGINS"
DENIAL = "(?i)denied|unauthorized|authentication"

# Syntax that podman has learned late: its name, the first release that may know it, a pattern, and an alternative.
# The podman 4.9 of Ubuntu 24.04 lacks here-documents, although its makers' has them.
OPTIONS = r"\s+(?:--\S+\s+)*"
LATE_SYNTAX = [
    ("a cache mount", (4, 0), rf"RUN{OPTIONS}--mount=\S*type=cache", "leave it out"),
    ("a mount with a relative target", (4, 4), rf"RUN{OPTIONS}--mount=\S*\btarget=[\w.]",
     "write the absolute path"),
    ("RUN --network", (4, 5), rf"RUN{OPTIONS}--network=", "leave it out"),
    ("the option required of a secret", (4, 6), rf"RUN{OPTIONS}--mount=\S*\brequired(?!=)", "write required=true"),
    ("ADD --checksum", (4, 8), rf"ADD{OPTIONS}--checksum=", "check the file with sha256sum"),
    ("a here-document", (5, 0), r"(?:RUN|COPY|ADD)\s+(?:[^\n'\"]*\s)?<<-?['\"]?\w+['\"]?(?:\s|$)",
     "put its lines into a file, and COPY that"),
    ("--start-interval", (5, 2), rf"HEALTHCHECK{OPTIONS}--start-interval", "leave it out"),
    ("--exclude", (5, 3), rf"(?:COPY|ADD){OPTIONS}--exclude=", "list these files in .dockerignore"),
    ("ADD of a git repository", (5, 3), rf"ADD{OPTIONS}(?:git@|\S+\.git[#\s])", "RUN git clone"),
    ("--parents", (5, 5), rf"COPY{OPTIONS}--parents", "write one COPY for each directory"),
    ("a secret's env=", (6, 0), rf"RUN{OPTIONS}--mount=(?=\S*type=secret)\S*\benv=", "read the file /run/secrets/ID"),
]


def script_step(verb: str, *arguments: str) -> Step:
    script = (pkgutil.get_data(__package__, "image.sh") or b"").decode()
    words = ["bash", "-c", script, "image.sh", verb, *arguments]
    return Step([word.replace("%", "%%") for word in words], [], [IMAGE], installs=True)


def with_logins(build: Build, settings: Settings) -> Build:
    """In the format of containers-auth.json(5)."""
    logins = {each["server"]: {"auth": base64.b64encode(f"{each['username']}:{each['password']}".encode()).decode()}
              for each in settings.registries}
    return replace(build, secrets={**(build.secrets or {}), LOGINS: json.dumps({"auths": logins})}) if logins else build


# ---- Dockerfiles ----

def read_instructions(build: Build, tree: str) -> str:
    """Each on one line."""
    text = re.sub(r"(?m)^\s*#.*\n", "", shipped_text(tree, build.dockerfile or ""))
    return re.sub(r"\\[ \t\r]*\n", " ", text)


def declared_variables(build: Build, tree: str) -> dict[str, str]:
    """The workload's variables that an ARG names. A change of the others must not build the image again."""
    lines = re.findall(r"(?im)^\s*ARG\s(.*)", read_instructions(build, tree))
    names = {name for line in lines for name in re.findall(r"(?:^|\s)(\w+)", line)}
    return {name: value for name, value in (build.plain or {}).items() if name in names}


def base_names(build: Build, tree: str) -> list[str]:
    """The images that the Dockerfile takes from elsewhere, with the values of its ARGs."""
    text = read_instructions(build, tree)
    values = {**dict(re.findall(r"""(?im)^\s*ARG\s+(\w+)=["']?([^\s"']*)""", text)), **(build.plain or {}),
              **(build.environment or {})}
    stages = {"scratch", *map(str.lower, re.findall(r"(?im)^\s*FROM\s.*\sAS\s+(\S+)", text))}

    names = re.findall(rf"(?im)^\s*FROM{OPTIONS}(\S+)", text) + re.findall(r"[-,=]from=([^\s,]+)", text)
    expanded = (re.sub(r"\$\{?(\w+)(?::-([^}]*))?\}?", lambda match: values.get(match[1]) or match[2] or "", name)
                for name in names)
    return [name for name in dict.fromkeys(expanded)
            if re.fullmatch(r"\w[\w./:@-]*", name) and name.lower() not in stages and not name.isdigit()]


def image_step(node: Node, build: Build, tree: str) -> Step:
    """Options without a value take that of the variable."""
    require(os.path.isfile(f"{tree}/{build.dockerfile}"),
            f"build: there is no {build.dockerfile} in workload.directory; check the path and the ignore file")
    variables = {**declared_variables(build, tree), **(build.public or {}), **(build.environment or {})}
    options = [f"--build-arg={name}" for name in variables]
    options += [f"--secret=id={name},env={name}" for name in build.secrets or {}]
    options += [f"--target={build.target}"] if build.target else []

    name = ["image", build.dockerfile or "", *["container"] * build.for_containers, *filter(None, [build.target])]
    step = script_step("archive" if build.for_engine else "build", node.layout.builds + BASES,
                       " ".join(base_names(build, tree)), build.dockerfile or "", *options)
    return replace(step, inputs=[EVERYTHING], name=name + ["archive"] * build.for_engine)


def explain_late_syntax(build: Build, tree: str) -> str:
    """For a build that has failed. Empty unless the node's podman is too old for the Dockerfile."""
    said = subprocess.run(["sh", "-c", "podman --version"], capture_output=True, text=True).stdout
    if not (version := re.search(r"(\d+)\.(\d+)", said)):
        return ""

    text, own = read_instructions(build, tree), (int(version[1]), int(version[2]))
    found = [f"{what} ({advice})" for what, since, pattern, advice in LATE_SYNTAX
             if own < since and re.search(rf"(?im)^\s*{pattern}", text)]
    if own < (4, 0) and set(build.secrets or {}) - {LOGINS}:
        found.append("build.secrets")
    if not found:
        return ""
    return (f"the node's podman {version[0]} is too old for {build.dockerfile}, which has {' and '.join(found)}. Use a "
            "node with a newer system, or build the image elsewhere and name it in workload.image or image_archive")


def own_storage(build: Build) -> tuple[str, str]:
    """The home and the images of the node's own podman. On `local`, a swarm's root may be the deploying user."""
    uid = int(read("/proc/self/uid_map").split()[1]) if build.for_engine else os.getuid()
    try:
        home = pwd.getpwuid(uid).pw_dir
    except KeyError:  # The node is a container with ids of its own.
        uid, home = 0, "/root"
    return home, home + "/.local/share/containers/storage" if uid else "/var/lib/containers/storage"


def reader_of(storage: str) -> list[str]:
    """A podman that only reads the storage, and has its own state and locks in memory.

    In a node with its own /run, podman would assume that the machine had restarted, and forget its running containers.
    """
    driver = "overlay" if os.path.isdir(storage + "/overlay-images") else "vfs"
    line = f'mount -n -t tmpfs none /dev/shm && mount -n -t tmpfs none {ROOTS_CACHE} && exec "$@"'
    return ["unshare", "--mount", "sh", "-c", line, "sh",
            "podman", "--root=/dev/shm/root", "--runroot=/dev/shm/run", "--tmpdir=/dev/shm/tmp",
            f"--storage-driver={driver}", f"--storage-opt={driver}.imagestore={storage}", "--cgroup-manager=cgroupfs",
            "--events-backend=none"]


def lend_bases(node: Node, build: Build, tree: str) -> None:
    """The images that the node's own podman has, as from `podman pull` with a login, or from `podman load`."""
    (home, storage), directory = own_storage(build), node.layout.builds + BASES
    remove(directory)
    os.makedirs(directory)
    if not os.path.isdir(storage):
        return

    podman = reader_of(storage) if build.for_engine and node.layout.is_local else ["podman"]
    for number, name in enumerate(base_names(build, tree)):
        archive = f"{directory}/{number}"
        if subprocess.run([*podman, "save", "--output", archive, name], env=dict(os.environ, HOME=home),
                          capture_output=True).returncode:
            remove(archive)
            continue

        os.chmod(archive, 0o644)
        if build.rebuilt:
            node.warn(f"{name} comes from the node's local podman storage, and is only updated by `podman pull`")


# ---- Owners ----

def read_owners(image: str) -> dict[bytes, tuple[int, int, int]]:
    """The ids and the mode by path. The builds of earlier releases have no such list."""
    if not is_kind(image + "/owners", stat.S_IFREG):
        return {}

    with open(image + "/owners", "rb") as file:
        rows = re.findall(rb"(\d{1,10}) (\d{1,10}) ([0-7]{1,4}) ([^\0]*)\0", file.read())
    return {path: (min(int(uid), ID_COUNT - 1), min(int(gid), ID_COUNT - 1), int(mode, 8))
            for uid, gid, mode, path in rows}


def restore_owners(image: str, for_containers: bool) -> None:
    """A build's results lose their owners and modes. Only the list comes from the build; the paths come from the walk.

    Without a container, programs may change any file by the group BUILDER, so only the owners come back.
    """
    owners, top, has_ids = read_owners(image), os.fsencode(image + "/root"), has_container_ids()
    paths = [b""]
    while paths:
        path = paths.pop()
        whole, (uid, gid, mode) = os.path.join(top, path) if path else top, owners.get(path, (0, 0, 0o755))
        kind = stat.S_IFMT(os.lstat(whole).st_mode)
        if kind == stat.S_IFDIR:
            paths += [os.path.join(path, name) for name in os.listdir(whole)]

        if has_ids:
            os.lchown(whole, *(FIRST_ID + uid, FIRST_ID + gid) if for_containers else (uid, -1))
        if for_containers and kind != stat.S_IFLNK:
            least = 0o700 if kind == stat.S_IFDIR else 0o600
            os.chmod(whole, mode | 0o400 if has_ids else mode & 0o1777 | least)


def seal_image(node: Node, key: str, for_containers: bool, running: list[str]) -> None:
    """On the node, only root can reach the files afterwards. running: builds that may have equal files."""
    image = f"{node.layout.builds}{key}/{IMAGE}"
    require(is_kind(image, stat.S_IFDIR) and is_kind(image + "/root", stat.S_IFDIR), "the image has no files")
    if os.stat(image).st_uid == CLOSED_ID:
        return

    os.chmod(image, 0o700)
    restore_owners(image, for_containers)
    if not os.getuid() and not for_containers:
        run_tool(node, "chgrp", "-hR", str(BUILDER), image)
        run_tool(node, "chmod", "-R", "g=u", image + "/root")
    make_closed_directory(image)

    for other in (f"{node.layout.builds}{each}/{IMAGE}" for each in running if each != key):
        if os.path.isdir(other):
            share_unchanged(other + "/root", image + "/root")


# ---- Ready images ----

def note_pin(node: Node, name: str, digest: str) -> None:
    """The newest choices are kept longest."""
    with node.changing() as state:
        state.tools = {**{other: value for other, value in state.tools.items() if other != name}, name: digest}


def fetch_step(node: Node, settings: Settings, container: Container) -> Step:
    if container.archive:
        file = replace(next(entries(digest_in(container.archive))), path="archive")
        return replace(script_step("load"), entries=[file], what="the loading of image_archive")

    pin = node.state.tools.get(pin_name(settings, container))
    reference = re.sub(r"(:[^/:@]+)?(@.*)?$", "", container.image, count=1) + "@" + pin if pin else container.image
    has_registry = re.match(r"(localhost|[^/]*[.:][^/]*)/", reference)  # podman has aliases for some other names
    return replace(script_step("pull", reference if has_registry else "docker.io/" + reference),
                   what=f"the download of {reference}")


def fetch_image(node: Node, settings: Settings, container: Container) -> None:
    builds, name = node.layout.builds, pin_name(settings, container)
    try:
        step = replace(fetch_step(node, settings, container), key=FETCHING)
        run_step_in_space(node, with_logins(Build(FETCH_TIMEOUT_S), settings), step, [])
    except Refusal as failure:
        if container.image and name in node.state.tools:
            failure.message += ("; if the registry no longer has this digest, use the tag's current digest with "
                                "--rebuild")
        elif container.image and not settings.registries and re.search(DENIAL, failure.output or ""):
            failure.message += "; a private image needs a login in config.registries"
        raise

    if container.image and name not in node.state.tools:
        digest = read_image_file(f"{builds}{FETCHING}/{IMAGE}", "digest").strip()
        require(re.fullmatch(DIGEST, digest), f"podman has reported no digest of {container.image}")
        note_pin(node, name, digest)
        node.notes.append(f"{container.image} is pinned to {digest}")

    key = key_of(node, settings, container)
    if key not in node.state.built:
        remove(f"{builds}{FETCHING}/archive")
        seal_image(node, FETCHING, True, [])
        remove(builds + key)
        os.rename(builds + FETCHING, builds + key)
        node.note_built(key)


def fetch_images(node: Node, settings: Settings, recorded: dict[str, str]) -> None:
    """recorded: the choices that the sender knows of, as from a previous node."""
    with node.changing() as state:
        state.built = [key for key in state.built if os.path.isdir(node.layout.builds + key)]

    for container in settings.ready_images:
        name = pin_name(settings, container)
        pin = {**read_choices(node), **recorded, **node.state.tools}.get(name, "")
        if container.image and re.fullmatch(DIGEST, pin):
            note_pin(node, name, pin)

        if key_of(node, settings, container) not in node.state.built:
            fetch_image(node, settings, container)

        with node.changing() as state:
            state.images = list(dict.fromkeys([*state.images, key_of(node, settings, container)]))
