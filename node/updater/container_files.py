"""The files of a container: the image below a writable layer, with its volumes and the node's directories."""
from __future__ import annotations

import errno
import fcntl
import os
import shutil
import stat
from contextlib import nullcontext, suppress
from dataclasses import dataclass, field, replace
from pathlib import Path

from .base import Document, require
from .entry import FIRST_ID, ID_COUNT, KEPT, VOLUMES, Entry, is_container_id, make_closed_directory, tell, visit_tree
from .kernel import MNT_DETACH, MS_NODEV, MS_NOSUID, as_account, bind, call, mount, set_owner, set_read_only
from .kernel import within_root
from .volumes import KEPT_INSIDE, VOLUMES_INSIDE, Volume, kept_directory, volumes_of

LAYER_BYTES_MIN = 16 << 20
SHELLS = "/bin/sh", "/usr/bin/sh", "/busybox/sh"
OWN_DATA = ".memories-", ".database", ".redis", ".left-behind", KEPT, VOLUMES, "lost+found"

Table = list[list[str]]  # the rows of /etc/passwd or /etc/group


@dataclass(frozen=True)
class User:
    """By the ids within the container."""
    uid: int
    gid: int
    groups: list[int] = field(default_factory=list)
    home: str = "/"


# ---- Users ----

def parse_table(text: str, width: int) -> Table:
    return [row for line in text.splitlines() if len(row := line.split(":")) == width and row[2].isdigit()]


def read_table(path: str, width: int) -> Table:
    return parse_table(Path(path).read_text(errors="replace") if os.path.isfile(path) else "", width)


def add_account(name: str, user: User, shell: str) -> None:
    passwd = Path("/etc/passwd")
    text = passwd.read_text(errors="replace") if passwd.is_file() else ""
    passwd.write_text(f"{text.rstrip()}\n{name}:x:{user.uid}:{user.gid}::{user.home}:{shell}\n".lstrip())


def find_account(text: str, accounts: Table) -> list[str] | None:
    name = (text or "0").partition(":")[0]
    return next((row for row in accounts if name in (row[0], row[2])), None)


def look_up_user(text: str, accounts: Table, groups: Table) -> User:
    """As podman and Docker read USER."""
    name, _, group = (text or "0").partition(":")
    own = find_account(text, accounts)
    own_group = next((row[2] for row in groups if row[0] == group), group) or (own[3] if own else "0")
    require(own or name.isdigit() or name == "root", f"the image has no user {name}")
    require(own_group.isdigit(), f"the image has no group {group}")
    if not own:
        return User(0 if name == "root" else int(name), int(own_group))

    further = [] if group else [int(row[2]) for row in groups if own[0] in row[3].split(",")]
    return User(int(own[2]), int(own_group), further, own[5])


def find_user(text: str, working_dir: str) -> User:
    """An id without a name gets one."""
    accounts = read_table("/etc/passwd", 7)
    user = look_up_user(text, accounts, read_table("/etc/group", 4))
    if not find_account(text, accounts):
        user = replace(user, home=working_dir)
        add_account(text.partition(":")[0] if user.uid else "root", user, "/bin/sh")
    return user


def name_account(entry: Entry, text: str) -> User:
    """Without a container, the service's account gets the name and home of the image's USER."""
    name, rows = (text or "root").partition(":")[0], read_table("/etc/passwd", 7)
    own = next((row for row in rows if name in (row[0], row[2])), ["app", "", "", "", "", "/tmp", "/bin/sh"])
    user = User(entry.uid, entry.gid, entry.groups, own[5])
    add_account(own[0], user, own[6])
    return user


# ---- Volumes ----

def remove_path(path: str) -> None:
    if os.path.isdir(path) and not os.path.islink(path):
        shutil.rmtree(path)
    Path(path).unlink(missing_ok=True)


def has_content(path: str) -> bool:
    """Whether it is a file, or a directory with entries. A large directory is not read to its end."""
    if not os.path.isdir(path):
        return os.path.lexists(path)
    with os.scandir(path) as entries:
        return any(entries)


class Root:
    """Root works here on paths in which an image or a running container may have laid links. So all of that happens
    within the new root, and a container gets the node's directories only afterwards."""

    def __init__(self, entry: Entry, config: Document, has_ids: bool, is_root: bool) -> None:
        self.entry, self.config = entry, config
        self.has_ids = has_ids  # see has_container_ids; never without a container
        self.is_root = is_root  # of the node; otherwise all files have one owner
        self.working_dir = entry.container and entry.container.working_dir or config.get("WorkingDir") or "/"
        self.user = User(0, 0)
        self.has_shell = False
        self.mounted: list[Path] = []

    @property
    def owner(self) -> tuple[int, int]:
        """The user's ids on the node."""
        if self.has_ids:
            return FIRST_ID + self.user.uid, FIRST_ID + self.user.gid
        return (self.entry.uid, self.entry.gid) if self.is_root and not self.entry.container else (0, 0)

    def make_directory(self, path: str, owner: tuple[int, int] | None = None) -> None:
        """Missing parents get the same owner, by default the container's root."""
        if not os.path.isdir(path):
            self.make_directory(os.path.dirname(path), owner)
            os.mkdir(path)
            if not os.geteuid():
                os.lchown(path, *owner or ((FIRST_ID, FIRST_ID) if self.has_ids else self.owner))

    def write(self, path: str, text: str) -> None:
        self.make_directory(os.path.dirname(path))
        Path(path).unlink(missing_ok=True)
        Path(path).write_text(text)
        os.chown(path, *(FIRST_ID, FIRST_ID) if self.has_ids else self.owner)

    def copy_attributes(self, source: str, target: str) -> None:
        info = os.lstat(source)
        if not os.geteuid():
            os.lchown(target, info.st_uid, info.st_gid)
        os.utime(target, ns=(info.st_atime_ns, info.st_mtime_ns), follow_symlinks=False)
        if not stat.S_ISLNK(info.st_mode):
            inherited = os.stat(target).st_mode & stat.S_ISGID  # by which several accounts share the data
            os.chmod(target, info.st_mode & 0o7777 if self.entry.container else info.st_mode & 0o1777 | inherited)

    def copy(self, source: str, target: str) -> None:
        if os.path.islink(source) or os.path.isfile(source):
            shutil.copyfile(source, target, follow_symlinks=False)
        elif os.path.isdir(source):
            os.mkdir(target)
            for name in os.listdir(source):
                self.copy(f"{source}/{name}", f"{target}/{name}")
        else:
            return
        self.copy_attributes(source, target)

    def fill(self, path: str, volume: Volume) -> None:
        """A new place begins with what the image has there. In a container, so does an empty one."""
        place, coming = volume.place, volume.place + ".memories-coming"
        is_empty = bool(self.entry.container) and os.path.isdir(place) and not os.listdir(place)
        if os.path.lexists(place) and not (is_empty and os.path.isdir(path) and os.listdir(path)):
            return

        self.make_directory(os.path.dirname(place), self.owner)
        if self.has_ids and volume.is_read_only and not has_content(path):
            return self.make_directory(place)  # for claim
        if not os.path.exists(path):
            if not volume.may_be_file:
                self.make_directory(place, self.owner)
            return

        remove_path(coming)
        self.copy(path, coming)
        if not is_empty:
            return os.rename(coming, place)

        for name in os.listdir(coming):  # Another container may have mounted the place.
            os.rename(f"{coming}/{name}", f"{place}/{name}")
        self.copy_attributes(path, place)
        os.rmdir(coming)

    def claim(self, path: str, volume: Volume) -> None:
        """An empty place that only root may write to gets the other owner that it would have got from this writer."""
        place = volume.place
        if not self.has_ids or volume.is_read_only or has_content(place) or not os.path.isdir(place):
            return

        info = os.lstat(place)
        if info.st_uid != FIRST_ID or info.st_mode & (stat.S_IWGRP | stat.S_IWOTH):
            return

        if os.path.isdir(path) and os.stat(path).st_uid != FIRST_ID:
            self.copy_attributes(path, place)
        elif not os.path.exists(path) and self.user.uid:
            os.lchown(place, *self.owner)

    def adopt(self, place: str, owner: tuple[int, int]) -> None:
        """Gives the container what an account has written, or what has lost its owners on the way to this node."""
        def give(descriptor: int) -> None:
            if not is_container_id(os.fstat(descriptor).st_uid):
                set_owner(descriptor, *owner)

        if self.has_ids and os.path.lexists(place) and not is_container_id(os.lstat(place).st_uid):
            visit_tree(place, give)

    def is_lasting(self, path: str) -> bool:
        kept = Path(kept_directory(self.entry)).resolve()
        return any(Path(path).is_relative_to(top) for top in (kept, *self.mounted))

    def is_covered(self, typed: str, path: str, place: str) -> bool:
        """Whether the path lasts already, as a part of another volume, and has no place of its own."""
        if not self.is_lasting(path):
            return False

        has_own_place = os.path.exists(place) and not (os.path.exists(path) and os.path.samefile(path, place))
        is_named = place.startswith(VOLUMES_INSIDE) and not place.startswith(VOLUMES_INSIDE + "/.")
        return os.path.islink(typed) or Path(path) in self.mounted or not (has_own_place or is_named)

    def is_reserved(self, path: str) -> bool:
        reserved = [Path(each).resolve() for each in ("/proc", "/sys", "/dev", VOLUMES_INSIDE, *self.entry.shared)]
        return any(Path(path).is_relative_to(each) or each.is_relative_to(path) for each in reserved)

    def link(self, path: str, place: str) -> None:
        if self.is_lasting(path) and os.path.lexists(path):
            os.rename(path, path + ".former")
        remove_path(path)
        self.make_directory(os.path.dirname(path))
        os.symlink(place, path)

    def attach(self, volume: Volume) -> None:
        typed, place = os.path.abspath(volume.path), volume.place
        if os.path.islink(typed) and not os.path.exists(typed) and f"/{KEPT}/" in os.readlink(typed):
            os.unlink(typed)  # It lies in a volume, and was laid where the data had another path.

        path = os.path.realpath(typed)
        if self.is_covered(typed, path, place):
            return
        if not self.is_lasting(path) and self.is_reserved(path):
            return tell(f"{typed} is not kept across restarts, because the node's own directories are at that path")
        require(os.path.realpath(place) == place or not self.entry.container,
                f"the data of {typed} is behind a symbolic link; replace the link with the data")

        declared = os.stat(path) if os.path.exists(path) else None
        self.adopt(place, (declared.st_uid, declared.st_gid) if declared and declared.st_uid > FIRST_ID else self.owner)
        self.fill(path, volume)
        self.claim(path, volume)
        if volume.is_linked or not os.path.isdir(place):
            return self.link(path, place)

        self.make_directory(path)
        bind(place, path)
        set_read_only(path, volume.is_read_only)
        self.mounted.append(Path(path))

    def attach_volumes(self) -> None:
        os.chdir(self.working_dir)
        for volume in volumes_of(self.entry, self.config):
            self.attach(volume)

    # ---- The whole ----

    def open_store(self, name: str) -> int:
        """Its lock keeps two containers from filling a place at once."""
        path = f"{self.entry.data}/{name}"
        if name == VOLUMES:
            make_closed_directory(path)
        with suppress(FileExistsError):
            os.mkdir(path)
            os.chown(path, self.entry.uid * self.is_root, self.entry.gid * self.is_root, follow_symlinks=False)

        descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        return descriptor

    def open_stores(self) -> dict[str, int]:
        """Those that the volumes need, by their paths within a container."""
        container, has_volumes, stores = self.entry.container, self.config.get("Volumes"), {}
        if (not container or container.is_workloads) and (self.entry.keep or has_volumes):
            stores[KEPT_INSIDE] = self.open_store(KEPT)
        if container and (container.volumes or has_volumes and not container.is_workloads):
            stores[VOLUMES_INSIDE] = self.open_store(VOLUMES)
        return stores

    def mount_directories(self, descriptors: dict[str, int]) -> None:
        for path, descriptor in descriptors.items():
            self.make_directory(path)
            os.fchdir(descriptor)
            bind(".", path)
        os.chdir("/")

    def share_data(self) -> None:
        """The directory stays the account's, and the container has that account's group."""
        data = self.entry.data
        os.chmod(data, os.stat(data).st_mode | 0o2070)
        for name in os.listdir(data):
            if not name.startswith(OWN_DATA):
                self.adopt(f"{data}/{name}", self.owner)

    def choose_user(self) -> None:
        container = self.entry.container
        self.make_directory("/etc")
        if not container:
            self.user = name_account(self.entry, self.config.get("User") or "")
            return

        self.user = find_user(container.user or self.config.get("User") or "", self.working_dir)
        require(max(self.user.uid, self.user.gid, *self.user.groups) < ID_COUNT or not self.has_ids,
                f"the image's user has an ID above {ID_COUNT - 1}; choose another user with image_user")

    def mount_for_container(self, stores: dict[str, int], shared: dict[str, int]) -> None:
        self.mount_directories(stores)
        self.attach_volumes()
        self.adopt(KEPT_INSIDE, self.owner)

        if VOLUMES_INSIDE in stores:
            call("umount2", VOLUMES_INSIDE.encode(), MNT_DETACH)
            os.rmdir(VOLUMES_INSIDE)
        self.mount_directories(shared)

    def mount_for_account(self, shared: dict[str, int]) -> None:
        entry = self.entry
        self.mount_directories(shared)
        with as_account(entry.uid, entry.gid, entry.groups) if self.is_root and entry.uid else nullcontext():
            self.attach_volumes()

    def furnish(self, merged: str, texts: dict[str, str]) -> None:
        """texts: files to write, by their paths."""
        entry, stores = self.entry, self.open_stores()
        shared = {path: os.open(path, os.O_PATH | os.O_NOFOLLOW * path.startswith(entry.data + "/"))
                  for path in entry.shared if os.path.isdir(path)}

        with within_root(merged):
            self.choose_user()
            self.has_shell = any(map(os.path.exists, SHELLS))
            for path, text in texts.items():
                self.write(path, text)
            self.make_directory(self.working_dir)
            if not entry.container or not os.path.isdir("/tmp"):
                self.make_directory("/tmp")
                os.chmod("/tmp", 0o1777)

            if entry.container:
                self.mount_for_container(stores, shared)
            else:
                self.mount_for_account(shared)

        if self.has_ids and entry.data in shared:
            self.share_data()
        for descriptor in *shared.values(), *stores.values():
            os.close(descriptor)


def mount_layers(entry: Entry, directory: str, merged: str, is_root: bool) -> bool:
    """Returns whether the writable layer lies in `directory`. If that can't hold it, it is beside `merged`."""
    lower = os.open(entry.image + "/root", os.O_PATH | os.O_NOFOLLOW)
    info = os.fstat(lower)

    def mount_in(parent: str) -> None:
        for name in "upper", "work":
            os.mkdir(f"{parent}/{name}")
        os.chown(parent + "/upper", *(entry.uid, entry.gid) if is_root and not entry.container
                 else (info.st_uid, info.st_gid))
        os.chmod(parent + "/upper", 0o755)
        mount("memories", merged, "overlay", MS_NODEV | MS_NOSUID * (not entry.container),
              f"lowerdir=/proc/self/fd/{lower},upperdir={parent}/upper,workdir={parent}/work"
              + ",userxattr" * (not is_root))

    os.mkdir(merged)
    try:
        os.makedirs(directory, 0o700, exist_ok=True)
        if shutil.disk_usage(directory).free < LAYER_BYTES_MIN:
            raise OSError(errno.ENOSPC, directory)
        mount_in(directory)
        return True
    except OSError:
        mount_in(os.path.dirname(merged))
        return False
    finally:
        os.close(lower)


def stage_shipped(entry: Entry, directory: str, owner: tuple[int, int]) -> dict[str, str]:
    """Returns the name in `directory` for each path in the container. Its user gets a copy of a closed file."""
    names = {}
    for number, (path, source) in enumerate(sorted(entry.shipped.items())):
        names[path] = f"shipped{number}"
        target, info = Path(directory, names[path]), os.stat(source)
        if stat.S_ISDIR(info.st_mode):
            target.mkdir()
        elif info.st_mode & stat.S_IROTH:
            target.touch()
        else:
            source = str(shutil.copyfile(source, target))
            os.chown(target, *owner)
            os.chmod(target, info.st_mode & 0o700)

        bind(source, str(target))
        set_read_only(str(target), True)
    return names
