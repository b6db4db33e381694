#!/bin/sh
# entrypoint.sh ARGUMENT… - runs memories in its container image, as the owner of the working directory
#
# New files then belong to that user outside of the container too. With a rootless engine, and with Docker Desktop, the
# user's directories appear as root's, so the command stays root.
set -eu
state=${MEMORIES_STATE_DIR:-$HOME/.local/state/memories}

# ssh refuses to run without an account, and looks for .ssh in the account's home directory instead of $HOME.
write_account() {
    name=${USER:-memories}
    [ "$uid" -ne 0 ] || name=root
    others=$(awk -F : -v uid="$uid" -v name="$name" '$1 != name && $3 != uid' /etc/passwd)
    printf '%s\n' "$name:x:$uid:$gid::$HOME:/bin/sh" "$others" >/etc/passwd
}

# The engine creates the missing parents of a mounted directory for root.
take_over() {
    mkdir -p "$1"
    [ "$(stat -c %m "$1")" != / ] || chown "$uid:$gid" "$1"
}

if [ -z "${MEMORIES_STATE:-}" ] && { [ ! -d "$state" ] || [ "$(stat -c %m "$state")" = / ]; }; then
    echo "memories: warning: $state is not mounted, so the records of deployments are lost with this container;" \
        "see docs/operating/install.md" >&2
fi

# Sockets don't work in every kind of shared directory.
XDG_RUNTIME_DIR=$(mktemp -d)
export XDG_RUNTIME_DIR
[ "$(id -u)" -eq 0 ] || exec memories "$@"

uid=$(stat -c %u .) gid=$(stat -c %g .)
write_account
for directory in "$HOME" "$HOME/.local" "$HOME/.local/state" "$XDG_RUNTIME_DIR"; do take_over "$directory"; done
[ "$uid" -ne 0 ] || exec memories "$@"
exec setpriv --reuid "$uid" --regid "$gid" --clear-groups memories "$@"
