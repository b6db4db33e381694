#!/bin/sh
# entrypoint.sh ARGUMENT… - runs memories in its container image, as the owner of the mounted state directory
#
# New files then belong to that user outside of the container too. Without that mount, the working directory's owner counts.
# With a rootless engine, and with Docker Desktop, the user's directories appear as root's, so the command stays root.
set -eu
state=${MEMORIES_STATE_DIR:-$HOME/.local/state/memories}

is_mounted() { [ -e "$1" ] && [ "$(findmnt --noheadings --output TARGET --target "$1")" != / ]; }

# ssh refuses to run without an account. It takes the default login name from there, and the place of .ssh instead of $HOME.
write_account() {
    name=${USER:-$(id -un "$uid" 2>/dev/null || echo memories)}
    others=$(awk -F : -v uid="$uid" -v name="$name" '$1 != name && $3 != uid' /etc/passwd)
    printf '%s\n' "$name:x:$uid:$gid::$HOME:/bin/sh" "$others" >/etc/passwd
}

# The engine creates the missing parents of a mounted directory for root.
take_over() {
    mkdir -p "$1"
    is_mounted "$1" || chown "$uid:$gid" "$1"
}

owned=.
if is_mounted "$state"; then
    owned=$state
elif [ -z "${MEMORIES_STATE:-}" ]; then
    echo "memories: warning: $state is not mounted, so the records of deployments are lost with this container;" \
        "see docs/operating/install.md" >&2
fi

# Sockets don't work in every kind of shared directory, and /tmp may be the mounted working directory.
XDG_RUNTIME_DIR=$(mktemp -d -p /dev/shm)
export XDG_RUNTIME_DIR
[ "$(id -u)" -eq 0 ] || exec memories "$@"

uid=$(stat -c %u "$owned") gid=$(stat -c %g "$owned")
is_mounted /etc/passwd || write_account
chown "$uid:$gid" "$XDG_RUNTIME_DIR"
for directory in "$HOME" "$HOME/.local" "$HOME/.local/state"; do take_over "$directory"; done

[ "$uid" -ne 0 ] || exec memories "$@"
exec setpriv --reuid "$uid" --regid "$gid" --clear-groups memories "$@"
