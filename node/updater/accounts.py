"""The accounts of the services, and what is theirs by the rules of sdk/kit/machine/accounts.c."""
from __future__ import annotations

import grp
import os
import pwd
import re
import stat
from contextlib import suppress

from .entry import VOLUMES, is_container_id, visit_tree
from .layout import GATEWAY, Layout


def own_account(stem: str, service: str) -> str:
    name = f"{stem}-{service}"
    if re.fullmatch("[a-z0-9_-]{1,31}", name):
        return name
    fnv = 0x811C9DC5
    for byte in service.encode():
        fnv = (fnv ^ byte) * 0x1000193 % 2**32
    return f"{re.sub('[^a-z0-9_]', '-', name[:22].lower())}-{fnv:08x}"


class Accounts:
    def __init__(self, layout: Layout) -> None:
        self.layout = layout
        self.of_service: dict[str, pwd.struct_passwd] = {}  # without the services that run as the receiver does
        self.look_up()

    def look_up(self) -> None:
        """Where an account does not exist, or the receiver is not root, the provider does not honour `user`."""
        for service, user in self.layout.users.items():
            with suppress(KeyError):
                account = pwd.getpwnam(own_account(self.layout.stem, service) if user == "own" else user)
                if account.pw_uid and not os.getuid():
                    self.of_service[service] = account

    @property
    def owners(self) -> list[int]:
        """The ids of the accounts that share the node's files. What root has written goes to the first one."""
        return list(dict.fromkeys(account.pw_uid for name, account in self.of_service.items() if name != GATEWAY))

    @property
    def group(self) -> int:
        with suppress(KeyError):
            return grp.getgrnam(self.layout.stem).gr_gid
        return next(iter(self.of_service.values())).pw_gid

    def uid_of(self, service: str) -> int:
        return self.of_service[service].pw_uid if service in self.of_service else os.getuid()

    def groups_of(self, account: pwd.struct_passwd) -> list[int]:
        """As its unit has them. On a shared machine, it takes one more to enter the node's directories."""
        groups = os.getgrouplist(account.pw_name, self.group)
        if self.layout.stem != "memories":
            groups.append(grp.getgrnam(self.layout.stem + "_all").gr_gid)
        return groups

    def give(self, descriptor: int) -> None:
        """Gives a file of the data directory to the services. What an account has closed to its group stays closed."""
        info, path, uids = os.fstat(descriptor), f"/proc/self/fd/{descriptor}", self.owners
        mode, is_foreign = info.st_mode, info.st_uid not in uids
        if is_foreign:
            os.chown(path, uids[0], self.group)
        if len(uids) > 1 and not stat.S_ISLNK(mode):
            if is_foreign or mode & 0o60 == 0o40:
                mode = mode & 0o1707 | (mode & 0o700) >> 3
            os.chmod(path, mode | (0o2000 if stat.S_ISDIR(info.st_mode) and mode & 0o20 else 0))

    def give_if_on_disk(self, descriptor: int) -> None:
        if os.fstat(descriptor).st_dev == os.stat(self.layout.data).st_dev:
            self.give(descriptor)

    def give_data(self) -> None:
        """The files of containers keep their owners."""
        visit_tree(self.layout.data + "/.", self.give_if_on_disk, lambda info: not is_container_id(info.st_uid),
                   ignored=OSError)

    def reclaim_data(self) -> None:
        """Takes back what the application has written while it ran in a container."""
        with suppress(OSError):
            for file in os.scandir(self.layout.data) if self.owners else []:
                if file.name != VOLUMES and is_container_id(file.stat(follow_symlinks=False).st_uid):
                    visit_tree(file.path, self.give_if_on_disk, ignored=OSError)
