#!/bin/sh
# fresh.sh [--user] [SUITE…] - runs the README's two commands as a newcomer does: in a Debian with nothing but its minimum
#
# For root, before a release: `make fresh`. Without SUITE: bookworm and trixie (Debian 12 and 13). The commands run as that
# system's root, or with --user as a user with sudo, in a copy of this checkout. MEMORIES_FRESH_COMMANDS replaces them.
#
# Each system is made with debootstrap below build/, or below MEMORIES_FRESH_DIR, and is removed in the end. With
# MEMORIES_FRESH_KEEP=1 it stays, and the next run goes on in it.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
. "$root/scripts/apt.sh"
[ "$(id -u)" -eq 0 ] || fail "only root can make a system to try this in"
command -v debootstrap >/dev/null || fail "debootstrap is not installed (apt-get install debootstrap)"
directory=${MEMORIES_FRESH_DIR:-$root/build}
mkdir -p "$directory"
commands=${MEMORIES_FRESH_COMMANDS:-./quickstart.sh && ./run-tests.sh}
account=root home=/root
if [ "${1:-}" = --user ]; then account=ann home=/home/ann && shift; fi

# Runs in mount and process namespaces of its own, which end with all that is left in them. The tree becomes their root:
# whoever enters a mount namespace, as `docker exec` does, would leave a chroot. The login gives a user Debian's PATH,
# which lacks /usr/sbin. The shell stays as process 1, to reap orphans. Nothing asks a metadata service, or for this
# machine's public address.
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
kept=LANG,http_proxy,AWS_EC2_METADATA_DISABLED,NO_GCE_CHECK,MEMORIES_ADDRESS_URL
/usr/bin/env -i LANG=C.UTF-8 http_proxy="${http_proxy:-}" AWS_EC2_METADATA_DISABLED=true NO_GCE_CHECK=true MEMORIES_ADDRESS_URL= \
    /usr/sbin/runuser --login --whitelist-environment=$kept "$2" -c "cd memories && $3" || exit'

make_system() {
    rm -rf --one-file-system "$tree"
    [ $account = root ] || set -- --include=sudo
    debootstrap --variant=minbase "$@" "$suite" "$tree" "$(debian_mirror debian)" >"$tree.log" 2>&1 ||
        fail "debootstrap failed: $(tail -n 5 "$tree.log")"
    rm "$tree.log"
    debian_sources "$suite" >"$tree/etc/apt/sources.list"
    echo force-unsafe-io >"$tree/etc/dpkg/dpkg.cfg.d/unsafe-io" # no fsync for each file
    cp /etc/resolv.conf "$tree/etc/resolv.conf"
    printf '%s\n' '127.0.0.1 localhost' "127.0.1.1 $(uname -n)" >"$tree/etc/hosts" # as Debian's installer does
    if [ $account != root ]; then
        chroot "$tree" useradd --create-home --shell /bin/bash $account
        printf '%s\n' 'Defaults env_keep += http_proxy' "$account ALL=(ALL) NOPASSWD: ALL" >"$tree/etc/sudoers.d/$account"
    fi
    install -d "$tree$home/memories"
    chown --reference="$tree$home" "$tree$home/memories"
}

try() {
    suite=$1 tree=$directory/fresh-$1-$account
    [ -n "${MEMORIES_FRESH_KEEP:-}" ] || trap 'rm -rf --one-file-system "$tree"' EXIT
    trap 'exit 130' INT
    trap 'exit 143' TERM HUP
    [ -n "${MEMORIES_FRESH_KEEP:-}" ] && [ -d "$tree$home/memories" ] || make_system
    tar -C "$root" -cf - --exclude=./build --exclude=./autom4te.cache . |
        chroot --userspec=$account:$account "$tree" tar -C $home/memories -xf -
    unshare --mount --pid --fork --kill-child sh -c "$enter" sh "$tree" $account "$commands" ||
        fail "failed as $account in a fresh $suite (exit code $?)"
}

[ $# -gt 0 ] || set -- bookworm trixie
for suite; do (try "$suite"); done
echo "fresh.sh: all went well"
