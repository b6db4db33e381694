#!/bin/sh
# unopened.sh - a database that etcd can't open for lack of permission does not count as damaged
. "${srcdir:-.}/tests/env.sh"
for program in etcd chattr; do command -v $program >/dev/null || skip "$program is not installed"; done
cd "$test_dir" || exit 1

echo '{topology: consensus, provider: local, config: {isolation: process, consensus: {min_nodes: 3}}}' >one.yaml
expect 0 memories deploy one.yaml --name one

database=$(echo "$MEMORIES_STATE_DIR"/local/*/nodes/node3/data/etcd/member/snap/db)
unlock() { chattr -i "$database" 2>/dev/null || :; }
status_has() { memories status one | finds "$1"; }
etcd_pid=$(pgrep -f "etcd --name node3 .*$test_dir")
kill -STOP "$etcd_pid"
at_exit unlock
chattr +i "$database" || is_mutable=yes
kill -KILL "$etcd_pid"
[ -z "${is_mutable:-}" ] || skip "this file system or user can't make a file immutable"
wait_until 60 status_has "etcd on node3 keeps exiting"
expect 0 memories status one
echo "$out" | lacks "damaged"
contains "$out" "operation not permitted"

unlock
wait_until 60 status_has "^Status: running"
