"""Keeps shipments and builds from filling a disk, on which the version that serves has to go on writing."""
import math
import os
import pkgutil
import subprocess

from .base import Refusal
from .node import Node


def size_of(*paths: str) -> int:
    command, names = ["du", "-sck", "--files0-from=-"], os.fsencode("\0".join([os.devnull, *paths]))
    return int(subprocess.run(command, input=names, capture_output=True).stdout.split()[-2]) << 10


def reserve_bytes(disk: os.statvfs_result, size: int) -> int:
    return min(disk.f_blocks * disk.f_frsize // 50, size, 1 << 28)


def spare_bytes(size: int = 1 << 28, files: int = 0, directory: str = ".") -> int:
    """What is free beside a reserve: 2 % of the disk, but no more than `size`. Negative also without enough inodes."""
    disk = os.statvfs(directory)
    if disk.f_files and disk.f_favail < files + 100:
        return -1
    return disk.f_bavail * disk.f_frsize - reserve_bytes(disk, size)


def refusal(node: Node, need: str, directory: str = ".", output: str = "") -> Refusal:
    layout, disk, script = node.layout, os.statvfs(directory), pkgutil.get_data(__package__, "space.sh") or b""
    variables = dict(os.environ, data=layout.data, configuration=layout.configuration, logs=layout.log,
                     low_percent="0", enough_kib="0", kept_min="0", only=directory)
    printed = subprocess.run(["sh", "-c", script], capture_output=True, env=variables).stdout.decode(errors="replace")
    return Refusal(507, f"{need}, and the node has {disk.f_bavail * disk.f_frsize >> 20} MiB and {disk.f_favail} "
                        f"inodes free; disk usage: {printed.partition('=usage ')[2].strip()}", output or None)


def require_space(node: Node, what: str, size: int, files: int = 0, directory: str = ".") -> None:
    while size > (spare := spare_bytes(size, files, directory)):
        if os.stat(directory).st_dev != os.stat(".").st_dev or not node.make_way(0 if spare == -1 else size - spare):
            need, reserve = (size >> 20) + 1, math.ceil(reserve_bytes(os.statvfs(directory), size) / (1 << 20))
            raise refusal(node, f"{what} needs {need} MiB of disk and a reserve of {reserve} MiB", directory)
