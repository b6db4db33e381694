#!/bin/sh
# durable.sh - a power failure right after `backup` and `restore`: the image of a disk has what was synced to it
if [ -z "${BACKUP_DURABLE_ALONE:-}" ]; then # mounts of its own, which end with it
    unshare --mount true 2>/dev/null || { . "${srcdir:-.}/tests/assert.sh" && skip "it can't mount a disk here"; }
    BACKUP_DURABLE_ALONE=1 exec unshare --mount "$0"
fi
. "${srcdir:-.}/tests/env.sh"
PATH=$PATH:/usr/sbin:/sbin
disk=$test_dir/disk after=$test_dir/after
mkdir -p "$MEMORIES_STATE_DIR" "$after"
truncate -s 48M "$disk"
{ mkfs.ext4 -q "$disk" && mount -o loop "$disk" "$MEMORIES_STATE_DIR"; } || skip "there is no mkfs.ext4 or no loop device"
chmod 0700 "$MEMORIES_STATE_DIR"

cat >"$test_dir/one.yaml" <<'END'
topology: standalone
provider: local
name: one
config: {isolation: process, workload: {command: [sleep, infinity]}}
END
expect 0 memories deploy "$test_dir/one.yaml"
head -c 500000 /dev/urandom >"$test_dir/table"
memories exec one -- cp "$test_dir/table" table
expect 0 memories backup one "$MEMORIES_STATE_DIR/one.backup"
expect 0 memories restore one "$MEMORIES_STATE_DIR/one.backup"

cp "$disk" "$test_dir/image"
expect 0 memories delete one
cp "$MEMORIES_STATE_DIR/one.backup" "$test_dir/one.backup"
umount --lazy "$MEMORIES_STATE_DIR"
mount -o loop "$test_dir/image" "$after" || skip "there is no second loop device"
differences=$(
    cmp "$test_dir/table" "$after"/local/*/nodes/node1/data/table 2>&1
    cmp "$test_dir/one.backup" "$after/one.backup" 2>&1
) || :
umount "$after"
equal "$differences" ""
