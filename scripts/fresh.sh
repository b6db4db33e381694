#!/bin/sh
# fresh.sh [SUITE…] - quickstart.sh and run-tests.sh as a newcomer has them: in a Debian with nothing but its minimum
#
# For root, before a release: `make fresh`. Without SUITE: bookworm and trixie (Debian 12 and 13). Each system is made with
# debootstrap below build/, or below MEMORIES_FRESH_DIR, gets a copy of this checkout in /root/memories, and is removed
# in the end. MEMORIES_FRESH_COMMANDS: what to run there instead of both scripts.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
fail() { echo "fresh.sh: $*" >&2; exit 1; }
[ "$(id -u)" -eq 0 ] || fail "only root can make a system to try this in"
command -v debootstrap >/dev/null || fail "debootstrap is not installed (apt-get install debootstrap)"
directory=${MEMORIES_FRESH_DIR:-$root/build}
mkdir -p "$directory"

# The mirror that this machine's apt uses.
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Component: main' | grep '/debian/*$' | head -n 1)

# Runs in mount and process namespaces of its own, which end with all that is left in them. The tree becomes their root:
# whoever enters a mount namespace, as `docker exec` does, would leave a chroot.
enter='set -eu
mount --bind "$1" "$1"
mount -t proc proc "$1/proc"
mount --rbind /sys "$1/sys"
mount --rbind /dev "$1/dev"
mount -t tmpfs -o mode=1777 memories "$1/tmp"
mount -t tmpfs -o mode=0755 memories "$1/run"
cd "$1"
pivot_root . mnt
umount --lazy /mnt
exec /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 http_proxy="${http_proxy:-}" \
    sh -c "cd /root/memories && $2"'

try() {
    suite=$1
    tree=$(mktemp -d "$directory/fresh-$suite.XXXXXX")
    trap 'rm -rf --one-file-system "$tree"' EXIT
    trap 'exit 130' INT
    trap 'exit 143' TERM HUP
    chmod 0755 "$tree"
    debootstrap --variant=minbase "$suite" "$tree" "${mirror:-http://deb.debian.org/debian}" >"$tree.log" 2>&1 ||
        fail "debootstrap failed: $(tail -n 5 "$tree.log")"
    rm "$tree.log"
    cp /etc/resolv.conf "$tree/etc/resolv.conf"
    mkdir "$tree/root/memories"
    (cd "$root" && tar -cf - --exclude=./build --exclude=./autom4te.cache .) | tar -xf - -C "$tree/root/memories"
    code=0
    unshare --mount --pid --fork --kill-child sh -c "$enter" sh "$tree" "${MEMORIES_FRESH_COMMANDS:-./quickstart.sh && ./run-tests.sh && ./run-tests.sh --ci}" || code=$?
    [ "$code" -eq 0 ] || fail "failed in a fresh $suite (exit code $code)"
}

[ $# -gt 0 ] || set -- bookworm trixie
for suite; do (try "$suite"); done
echo "fresh.sh: all went well"
