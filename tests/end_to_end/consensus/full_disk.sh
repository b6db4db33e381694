#!/bin/sh
# full_disk.sh - a cluster whose etcd has ended on a full disk can be backed up to another disk
if [ "${1:-}" != inside ]; then
    unshare -m true 2>/dev/null || { . "${srcdir:-.}/tests/assert.sh" && skip "a small disk can only be mounted by root"; }
    exec unshare -m "$0" inside
fi
. "${srcdir:-.}/tests/env.sh"
command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
command -v etcdctl >/dev/null || skip "etcdctl is not installed (apt-get install etcd-client)"
cd "$test_dir" || exit 1
MEMORIES_STATE_DIR=$test_dir/small
mkdir "$MEMORIES_STATE_DIR"
mount -t tmpfs -o size=200m,mode=700 memories "$MEMORIES_STATE_DIR"
client() { (eval "$(memories env "$1")" && shift && exec etcdctl --command-timeout 2s "$@"); }
has_ended() {
    head -c 700000 /dev/urandom | base64 | client one put large >/dev/null 2>&1 || :
    # The last block of its own log may have no space for the reason.
    grep -q "service etcd ended" "$MEMORIES_STATE_DIR"/local/*/nodes/node1/log/supervisor.log
}

echo '{topology: consensus, provider: local, config: {isolation: process, consensus: {min_nodes: 1}}}' >one.yaml
expect 0 memories deploy one.yaml --name one
expect 0 client one put colour green
expect 0 memories backup one before.backup # which has etcd write its database
expect 1 dd if=/dev/zero of="$MEMORIES_STATE_DIR/dump" bs=64k
wait_until 60 has_ended
expect 0 memories backup one full.backup
contains "$out$err" "may lack the latest writes"
expect 0 memories delete one

rm "$MEMORIES_STATE_DIR/dump"
expect 0 memories deploy --from full.backup --name copy
equal "$(client copy get colour --print-value-only)" green
expect 0 memories delete copy
umount "$MEMORIES_STATE_DIR"
