# power_cut.sh - a state directory on a disk of its own, and what a power cut would leave of it; sourced in place of env.sh
# shellcheck shell=sh disable=SC2154 # $test_dir is of env.sh

if [ -z "${POWER_CUT_ALONE:-}" ]; then # mounts of its own, which end with it
    unshare --mount true 2>/dev/null || { . "${srcdir:-.}/tests/assert.sh" && skip "it can't mount a disk here"; }
    POWER_CUT_ALONE=1 exec unshare --mount "$0"
fi
. "${srcdir:-.}/tests/env.sh"

PATH=$PATH:/usr/sbin:/sbin
after=$test_dir/after
mkdir -p "$MEMORIES_STATE_DIR"
truncate -s 128M "$test_dir/disk"
# Without the option, ext4 writes a file that replaces another one before it commits the rename.
{ mkfs.ext4 -q "$test_dir/disk" && mount -o loop,noauto_da_alloc "$test_dir/disk" "$MEMORIES_STATE_DIR"; } ||
    skip "there is no mkfs.ext4 or no loop device"
chmod 0700 "$MEMORIES_STATE_DIR"

release_disk() { umount --lazy "$MEMORIES_STATE_DIR"; }

# cut_power - fills $after with what is on the disk now. Everything goes on running.
cut_power() {
    cp "$test_dir/disk" "$test_dir/image"
    mkdir -p "$test_dir/mounted"
    mount -o loop "$test_dir/image" "$test_dir/mounted" || skip "there is no second loop device"
    rm -rf "$after"
    cp -a "$test_dir/mounted" "$after"
    umount "$test_dir/mounted"
}

# cut_power_after_commit - the same once the journal has all names, so that a file which was not synced is empty
cut_power_after_commit() {
    sync "$(mktemp -p "$MEMORIES_STATE_DIR")"
    cut_power
}

# survived PATH - the file or directory in the state directory has lost nothing
survived() { diff -rq "$1" "$after/${1#"$MEMORIES_STATE_DIR"/}"; }
