"""Puts a runner, and so its command, under the restrictions of a service; see sdk/kit/machine/service.c."""
import os
import subprocess

PR_SET_NO_NEW_PRIVS = 38
HIDDEN_DIRECTORIES = "/home/", "/root/", "/tmp/", "/var/tmp/"
# sh -c LIKE_UNIT UNIT NAME: starts a unit with the mounts of UNIT, which ends with the caller, and prints its process.
# The service's own process would not do: it may be down, and systemd deletes a /tmp that no unit has any more.
LIKE_UNIT = """mounts=$(systemctl show "$0" -p PrivateTmp,ProtectSystem,ProtectHome,ProtectControlGroups \\
    -p ProtectKernelLogs,ProtectKernelModules,ProtectKernelTunables) &&
systemd-run --quiet --collect --service-type=exec --unit="$1" -p JoinsNamespaceOf="$0" $(printf ' -p %s' $mounts) \\
    tail --pid=$PPID -f /dev/null && systemctl show --value -p MainPID "$1"\n"""


def restrict_like(unit: str) -> None:
    """unit: empty without systemd. The process must have no other thread yet."""
    import ctypes
    libc, flag = ctypes.CDLL(None, use_errno=True), ctypes.c_ulong
    libc.prctl(PR_SET_NO_NEW_PRIVS, flag(1), flag(0), flag(0), flag(0))
    if not unit:
        return
    holder = subprocess.run(["/bin/sh", "-c", LIKE_UNIT, unit, "run-memories-" + os.urandom(8).hex()],
                            stdin=subprocess.DEVNULL, capture_output=True, text=True)
    if holder.returncode:
        raise OSError(0, f"systemd does not give the command the mounts of {unit}", holder.stderr.strip())
    here, mounts = os.open(".", os.O_PATH), f"/proc/{holder.stdout.strip()}/ns/mnt"
    if not os.path.samefile(mounts, "/proc/self/ns/mnt") and libc.setns(os.open(mounts, os.O_RDONLY), 0):
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), mounts)
    os.fchdir(here)


def explain_failed_start(unit: str, path: str) -> str:
    """Text to append to the error; empty unless the restrictions hide the program."""
    if unit and path.startswith(HIDDEN_DIRECTORIES):
        return '; like its service, it does not see this directory of the host (with defaults: "1.0" it does)'
    return ""
