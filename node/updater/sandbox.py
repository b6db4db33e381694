"""Runs a command of a build, which runs strangers' code: without root, and without the node's secrets and data."""
from __future__ import annotations

import os
import shlex
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path

from .base import Refusal, read, remove
from .commands import run, run_tool
from .entry import has_container_ids
from .layout import BUILDER, Layout
from .node import Node
from .space import size_of, spare_bytes

BUILD_HOME = "home"  # among the builds, with the caches of pip, npm and their like
BUILD_HOME_MAX_BYTES = 1 << 30
PODMAN_HOME_MAX_BYTES = 8 << 30
SUBORDINATE_IDS = f"{BUILDER}:2000000000:65536\n"  # for the users of an image
SECRET_BYTES_MIN = 8  # Shorter texts turn up by chance.
ROOTS_CACHE = "/var/cache"  # Root's podman finds no short name unless it can write there.
SYSTEM_AUTHORITIES = "/etc/ssl/certs/ca-certificates.crt"
# sh -c COVER BUILDS DIRECTORY… -- COMMAND…: empties the directories, but for BUILDS, which is the working directory.
COVER = ('while [ "$1" != -- ]; do [ ! -d "$1" ] || mount -n -t tmpfs -o mode=755 none "$1" || exit; shift; done; '
         'shift; mkdir -p "$0" && mount -n --no-canonicalize --bind /proc/self/cwd "$0" && '
         'for name in passwd subuid subgid; do [ ! -e $name ] || [ ! -e /etc/$name ] || '
         'mount -n --bind "$0/$name" /etc/$name || exit; done && exec "$@"')
# podman 4.3 can't mount a secret from a file system with other flags.
PLAIN_MOUNTS = 'mount -n -o remount,bind,dev,suid,relatime "$0"; mount -n -t tmpfs none /dev/shm; exec "$@"'
# Secrets come by the standard input, since all users can read a command's arguments.
YIELD = 'umask 22; eval "$(cat)"; cd "$0" && exec nice "$@" </dev/null'


@dataclass(frozen=True)
class Confinement:
    words: list[str]  # before the command
    is_builder: bool  # the command runs as BUILDER
    warning: str = ""


def confinements(layout: Layout, is_podman: bool, for_engine: bool) -> list[Confinement]:
    """The best one first. podman maps the ids of an image by newuidmap, which is set-uid."""
    above = Path(layout.builds).parents
    hidden = [layout.configuration, layout.data, layout.log, layout.database_sockets]
    hidden += [str(parent) for parent in above if (parent / "memories.key").exists()]  # on `local`
    cover = ["--mount", "--pid", "--kill-child", "--mount-proc", "sh", "-c", COVER, layout.builds]
    none = Confinement([], False, "the build runs as the deploying user, and can read the node's files, because "
                                  "namespaces are not available here")
    if os.getuid() and is_podman:
        return [Confinement([], False)]
    if os.getuid():
        return [Confinement(["unshare", "--map-root-user", *cover, *hidden, "--",
                             "unshare", f"--map-user={os.getuid()}", f"--map-group={os.getgid()}"], False), none]

    # Without root, `local` gives a swarm's node too few ids for a podman of BUILDER. Its root is the deploying user.
    if is_podman and for_engine and layout.is_local and not has_container_ids():
        hidden.append(ROOTS_CACHE)
        return [Confinement(["unshare", *cover, *hidden, "--", "sh", "-c", PLAIN_MOUNTS, layout.builds], False)]

    hidden += [str(parent) for parent in above if not parent.stat().st_mode & 1]
    drop = ["setpriv", f"--reuid={BUILDER}", f"--regid={BUILDER}", "--clear-groups"]
    drop += ["--no-new-privs"] * (not is_podman)
    plain = ["sh", "-c", PLAIN_MOUNTS, layout.builds] * is_podman
    ways = [Confinement(["unshare", *cover, *hidden, "--", *plain, *drop], True),
            Confinement(drop, True,
                        "the build can read the node's world-readable files, because namespaces are not available")]
    return [*ways, none] if layout.is_local else ways


def choose_confinement(node: Node, is_podman: bool, for_engine: bool) -> Confinement:
    builds, problems = node.layout.builds, ""
    for way in confinements(node.layout, is_podman, for_engine):
        probe = subprocess.run(["env", *way.words, "test", "-x", builds], cwd=builds, stderr=subprocess.PIPE)
        if not probe.returncode:
            if way.warning:
                node.warn(way.warning)
            return way
        problems += probe.stderr.decode(errors="replace")
    raise Refusal(422, "the build can't drop root privileges: the node needs namespaces, and the programs unshare "
                       "and setpriv of util-linux",
                  problems.strip())


def in_own_unit(layout: Layout, command: list[str]) -> list[str]:
    """systemd stops a whole unit when one of its processes is killed for lack of memory, see OOMPolicy.

    The command goes by a variable, since some versions of systemd-run expand ${NAME} in their arguments.
    """
    receiver = layout.unit("memories-receiver")
    scope = ["systemd-run", "--scope", "--quiet", "--collect", "--description=memories: build",
             f"--property=BindsTo={receiver}", f"--property=After={receiver}", "--property=KillSignal=SIGKILL"]
    if not layout.has_systemd or subprocess.call(["env", *scope, "true"]):
        return command
    return ["env", "LINE=exec " + shlex.join(command), *scope, "sh", "-c", 'eval "`printenv LINE`"']


def files_with(secrets: dict[str, str], directory: str) -> list[str]:
    lines = [line for value in secrets.values() for line in value.splitlines()
             if len(line) >= SECRET_BYTES_MIN and not line.startswith("-----")]
    if not lines or not os.path.isdir(directory):
        return []
    return subprocess.run(["grep", "-rlFf", "-"], cwd=directory, input="\n".join(lines), capture_output=True, text=True,
                          errors="replace").stdout.splitlines()


def open_home(node: Node, home: str) -> None:
    """After a power cut the caches may have empty files, and most tools would build with these."""
    boot = read("/proc/sys/kernel/random/boot_id").strip()
    if node.state.unflushed_boot not in (None, boot):
        remove(home)
    with node.changing() as state:
        state.unflushed_boot = boot

    os.makedirs(home, 0o700, exist_ok=True)


def run_confined(node: Node, command: list[str], directory: str, environment: dict[str, str], timeout_s: int,
                 what: str = "the build", secrets: dict[str, str] | None = None, is_podman: bool = False,
                 for_engine: bool = False) -> None:
    """The directory is the command's while it runs. Afterwards all can read it, and only the receiver can write."""
    builds = node.layout.builds
    home, reserve = builds + BUILD_HOME, spare_bytes(0) // 2  # It may take half of what is free, however little.
    open_home(node, home)
    if not os.getuid():  # Some tools fail for an id without a name.
        account = f"memories-build:x:{BUILDER}:{BUILDER}::{home}:/bin/sh\n"
        Path(builds, "passwd").write_text(account + read("/etc/passwd"))
        for name in "subuid", "subgid":
            Path(builds, name).write_text(SUBORDINATE_IDS * is_podman)
    way = choose_confinement(node, is_podman, for_engine)
    variables = {"HOME": home, "LANG": "C.UTF-8", "PATH": os.defpath, "NPM_CONFIG_UPDATE_NOTIFIER": "false"}
    variables["TMPDIR"] = "/tmp" if node.layout.is_local else home  # /tmp may be small; sockets need short paths.
    if os.path.exists(SYSTEM_AUTHORITIES):
        variables["NODE_EXTRA_CA_CERTS"] = SYSTEM_AUTHORITIES
    secrets = secrets or {}
    assignments = [f"{name}={value}" for name, value in {**variables, **environment}.items() if name not in secrets]
    if way.is_builder:
        os.chown(home, BUILDER, BUILDER)
        run_tool(node, "chown", "-hR", f"{BUILDER}:{BUILDER}", directory)
    confined = [*way.words, "env", "-i", "/bin/sh", "-c", YIELD, directory, "env", *assignments, *command]
    with tempfile.TemporaryFile(dir="incoming") as exports:
        exports.writelines(f"export {name}={shlex.quote(value)}\n".encode() for name, value in secrets.items())
        exports.seek(0)
        run(node, what, in_own_unit(node.layout, confined), timeout_s, builds,
            must_end=lambda: spare_bytes(reserve) < 0, stdin=exports, hidden=secrets.values(), report=node.build_report)
    if way.is_builder:
        run_tool(node, "chown", "-hR", "0:0", directory)
    run_tool(node, "chmod", "-R", "a+rX,u+w,go-w,a-s", directory)
    if size_of(home) > (PODMAN_HOME_MAX_BYTES if is_podman else BUILD_HOME_MAX_BYTES):
        remove(home)
