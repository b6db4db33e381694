#!/bin/sh
# full_disk.sh - a deployment has filled the disk that its own record is on: it can be looked at, stopped and deleted
if [ "${1:-}" != inside ]; then
    unshare -m true 2>/dev/null || { . "${srcdir:-.}/tests/assert.sh" && skip "a small disk can only be mounted by root"; }
    exec unshare -m "$0" inside
fi
. "${srcdir:-.}/tests/env.sh"

MEMORIES_STATE_DIR=$test_dir/small
mkdir "$MEMORIES_STATE_DIR"
mount -t tmpfs -o size=24m,mode=700 memories "$MEMORIES_STATE_DIR"

cat >"$test_dir/one.yaml" <<'YAML'
topology: standalone
provider: local
config: {isolation: process, workload: {command: [sh, -c, 'echo "it runs"; exec sleep infinity']}}
YAML
fill() {
    expect 1 dd if=/dev/zero of="$data/dump" bs=64k
    expect 1 dd if=/dev/zero of="$data/rest" bs=1
    equal "$(stat -f -c %a "$MEMORIES_STATE_DIR")" 0
}

for name in first second; do
    expect 0 memories --quiet deploy --name "$name" "$test_dir/one.yaml"
done
for name in first second; do
    data=$(find "$MEMORIES_STATE_DIR/local" -ignore_readdir_race -type d -path "*/nodes/node1/data" | sed -n 1p)
    fill
    expect 0 memories list
    contains "$out" "$name"
    expect 0 memories status "$name"
    contains "$out" "the disk of node1 is full"
    expect 0 memories logs "$name"
    contains "$out" "it runs"
    expect 0 memories stop "$name"
    fill
    expect 0 memories delete "$name"
done
expect 0 memories list
equal "$(memories list --json)" "[]"

mount -o remount,ro "$MEMORIES_STATE_DIR"
for command in list "show first"; do
    # shellcheck disable=SC2086 # two words
    expect 1 memories $command
    contains "$err" "can't use the store $MEMORIES_STATE_DIR/memories.db: Read-only file system
  even read-only commands write to the state directory: make the file system writable"
done
umount "$MEMORIES_STATE_DIR"
