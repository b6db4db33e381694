#!/bin/sh
# full_disk.sh - a standalone server whose disk is full is backed up; no backup has its index
if [ "${1:-}" != inside ]; then
    unshare -m true 2>/dev/null || { echo "skipped: a small disk can only be mounted by root"; exit 77; }
    exec unshare -m "$0" inside
fi
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/full_disk.sh"
cd "$test_dir" || exit 1

echo '{topology: standalone, provider: local, config: {isolation: process}}' >one.yaml
expect 0 memories deploy one.yaml --name one
back_up_full_disk one node1 24

echo "a stopped server's files are saved as they are, but for the index"
expect 0 memories stop copy
notes=$(echo "$MEMORIES_STATE_DIR"/local/*/nodes/node1/data/notes)
mkdir -p "$notes/index"
echo quinsy0815 >"$notes/index/segment"
expect 0 memories backup copy stopped.backup
expect 0 grep -qa "hail hail" stopped.backup
expect 1 grep -qa quinsy0815 stopped.backup
