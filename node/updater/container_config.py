"""A container's config.json, by the OCI runtime specification. The values are podman's defaults."""
from __future__ import annotations

import os
import re
import shlex
from typing import Any

from .base import Document, load, require
from .container_files import Root
from .entry import FIRST_ID, ID_COUNT, OWN_COMMAND, USUAL_PATH, Container, Entry

CAPABILITIES = ["CAP_" + name for name in (
    "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "NET_BIND_SERVICE", "SETFCAP", "SETGID", "SETPCAP", "SETUID",
    "SYS_CHROOT")]
# Those of Linux 5.4, which each runtime knows; in the order of their numbers.
ALL_CAPABILITIES = ["CAP_" + name for name in """CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID
    SETPCAP LINUX_IMMUTABLE NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO
    SYS_CHROOT SYS_PTRACE SYS_PACCT SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD LEASE
    AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE MAC_ADMIN SYSLOG WAKE_ALARM BLOCK_SUSPEND AUDIT_READ""".split()]
MASKED_PATHS = ["/proc/acpi", "/proc/kcore", "/proc/keys", "/proc/timer_list", "/proc/sched_debug", "/proc/scsi",
                "/sys/firmware"]
READ_ONLY_PATHS = ["/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"]
SECCOMP_PROFILES = "/etc/containers/seccomp.json", "/usr/share/containers/seccomp.json"
USUAL_PORTS = 80, 8080, 3000, 8000
PLAIN_LINE = re.compile(r"""(?:exec )?((?:[\w@%+=:,./ -]|'[^']*'|"[^"$`\\]*")+)""")


# ---- The program ----

def image_variables(config: Document) -> dict[str, str]:
    return dict(line.partition("=")[::2] for line in config.get("Env") or [])


def exposed_ports(config: Document) -> list[int]:
    return sorted(int(match[1]) for name in config.get("ExposedPorts") or {}
                  if (match := re.fullmatch(r"(\d+)(/tcp)?", name)))


def web_port(container: Container, config: Document) -> int:
    """docs/operating/application/images.md has the order."""
    exposed, own = exposed_ports(config), image_variables(config).get("PORT", "")
    if container.port:
        return container.port
    if own.isdigit() and (not exposed or int(own) in exposed):
        return int(own)

    preferred = [port for port in (container.usual_port, *USUAL_PORTS) if port in exposed]
    return [*preferred, *exposed, container.usual_port or 8080][0]


def as_words(command: list[str]) -> list[str]:
    """A text without a shell's syntax is split, since an entrypoint looks at its words, and `sh` may be missing."""
    is_text = len(command) == 3 and command[:2] == ["sh", "-c"]
    match = PLAIN_LINE.fullmatch(command[2]) if is_text else None
    if not match or re.match(r"\s*(\w+=|(cd|exit|export|set|umask|ulimit|:|\.)(\s|$))", match[1]):
        return command
    return shlex.split(match[1]) or command


def program_words(entry: Entry, config: Document, command: list[str]) -> list[str]:
    container, entrypoint, default = entry.container, config.get("Entrypoint") or [], config.get("Cmd") or []
    if container and container.entrypoint is not None:
        entrypoint, default = container.entrypoint, []

    if command == [OWN_COMMAND]:
        words = entrypoint + default
    else:
        words = entrypoint + as_words(command) if container else command
    require(words, "the image has neither ENTRYPOINT nor CMD; add one, or give the service a command")
    return words


def process_of(root: Root, words: list[str], variables: dict[str, str], capabilities: list[str],
               has_terminal: bool) -> dict[str, Any]:
    entry, user = root.entry, root.user
    directory = entry.data if entry.in_data and entry.data in entry.shared else root.working_dir
    usual = {"PATH": USUAL_PATH} if entry.container else {"PATH": os.defpath, "PWD": directory}
    variables = {"HOME": user.home, **usual, **image_variables(root.config), **variables}

    # A container's first process would ignore Ctrl-C. The /init of s6-overlay has to be that one.
    if has_terminal and entry.container and root.has_shell and os.path.basename(words[0]) != "init":
        words = ["sh", "-c", '"$@"; exit', "sh", *words]

    umask = os.umask(0o22)
    held = capabilities if not user.uid or not entry.container else []
    passed = held if user.uid else []  # Other users than root lose theirs at exec.
    return {"args": words, "cwd": directory, "env": [f"{name}={value}" for name, value in variables.items()],
            "consoleSize": dict(zip(("width", "height"), os.get_terminal_size(0))) if has_terminal else None,
            "terminal": has_terminal, "noNewPrivileges": not entry.container,
            "user": {"uid": user.uid, "gid": user.gid, "umask": 0o22 if entry.container else umask},
            "capabilities": {"bounding": capabilities, "effective": held, "permitted": held, "inheritable": passed,
                             "ambient": passed}}


# ---- Its surroundings ----

def bind_mount(source: str, path: str, *options: str) -> dict[str, object]:
    return {"destination": path, "type": "bind", "source": source, "options": ["rbind", *options]}


def new_mount(kind: str, path: str, options: str) -> dict[str, object]:
    return {"destination": path, "type": kind, "source": kind, "options": options.split(",")}


def seccomp_profile() -> dict[str, object] | None:
    """podman's file has conditions, which the specification lacks."""
    profile = next(filter(None, map(load, SECCOMP_PROFILES)), None)
    if not profile:
        return None

    machine = os.uname().machine
    architecture = {"x86_64": "amd64", "aarch64": "arm64"}.get(machine, machine)

    def applies(rule: Document) -> bool:
        includes, excludes = rule.get("includes") or {}, rule.get("excludes") or {}
        return (architecture in includes.get("arches", [architecture])
                and architecture not in excludes.get("arches", [])
                and set(includes.get("caps", [])) <= set(CAPABILITIES)
                and set(excludes.get("caps", [])).isdisjoint(CAPABILITIES))

    own = [each for each in profile.get("archMap", []) if each["architecture"] == "SCMP_ARCH_" + machine.upper()]
    return {**{name: profile[name] for name in ("defaultAction", "defaultErrnoRet") if name in profile},
            "architectures": [name for each in own for name in (each["architecture"], *each["subArchitectures"])],
            "syscalls": [{name: rule[name] for name in ("names", "action", "args", "errnoRet") if rule.get(name)}
                         for rule in profile["syscalls"] if applies(rule)]}


def id_range(inside: int, outside: int, count: int = 1) -> dict[str, int]:
    return {"containerID": inside, "hostID": outside, "size": count}


def add_users(document: dict[str, Any], root: Root) -> None:
    """With the node's directories, a container also gets the groups that open them."""
    linux, user = document["linux"], root.user
    linux["namespaces"].append({"type": "user"})
    if not root.has_ids:
        linux.update(uidMappings=[id_range(user.uid, 0)], gidMappings=[id_range(user.gid, 0)])
        return

    groups = dict(enumerate(sorted({*root.entry.groups} - {0}) if root.entry.shared else [], ID_COUNT))
    linux["uidMappings"] = [id_range(0, FIRST_ID, ID_COUNT)]
    linux["gidMappings"] = [id_range(0, FIRST_ID, ID_COUNT), *(id_range(*pair) for pair in groups.items())]
    document["process"]["user"]["additionalGids"] = [user.gid, *user.groups, *groups]


def describe(process: dict[str, Any], mounts: list[dict[str, object]], *namespaces: str) -> dict[str, Any]:
    return {"ociVersion": "1.0.2", "root": {"path": "root"}, "process": process, "mounts": mounts,
            "linux": {"namespaces": [{"type": name} for name in ("mount", *namespaces)]}}


def describe_container(root: Root, words: list[str], variables: dict[str, str], has_terminal: bool,
                       shipped: dict[str, str], network: str, hostname: str) -> dict[str, Any]:
    """shipped: the source of each path. network: the path of that namespace."""
    mounts = [new_mount("proc", "/proc", "nosuid,noexec,nodev"),
              new_mount("tmpfs", "/dev", "nosuid,mode=755,size=65536k"),
              new_mount("devpts", "/dev/pts", "nosuid,noexec,newinstance,ptmxmode=0666,mode=0620"),
              new_mount("tmpfs", "/dev/shm", "nosuid,noexec,nodev,mode=1777,size=65536k"),
              new_mount("mqueue", "/dev/mqueue", "nosuid,noexec,nodev"),
              bind_mount("/sys", "/sys", "nosuid", "noexec", "nodev", "ro"),
              *(bind_mount(source, path) for path, source in shipped.items())]

    document = describe(process_of(root, words, variables, CAPABILITIES, has_terminal), mounts, "pid", "ipc", "uts")
    document["hostname"] = hostname
    document["linux"]["namespaces"].append({"type": "network", "path": network})
    document["linux"].update(maskedPaths=MASKED_PATHS, readonlyPaths=READ_ONLY_PATHS, seccomp=seccomp_profile())
    add_users(document, root)
    return document


def describe_program(root: Root, words: list[str], variables: dict[str, str], has_terminal: bool,
                     bounding: int) -> dict[str, Any]:
    """For an entry without a container. bounding: the capabilities that this process could pass on, as bits."""
    port = variables.get("PORT", "")
    if not root.entry.uid:
        capabilities = [name for number, name in enumerate(ALL_CAPABILITIES) if bounding >> number & 1]
    else:
        capabilities = ["CAP_NET_BIND_SERVICE"] if port.isdigit() and int(port) < 1024 and root.is_root else []

    mounts = [bind_mount(path, path) for path in ("/proc", "/sys", "/dev")]
    document = describe(process_of(root, words, variables, capabilities, has_terminal), mounts)
    if root.is_root:
        document["process"]["user"]["additionalGids"] = root.user.groups
    else:
        add_users(document, root)
    return document
