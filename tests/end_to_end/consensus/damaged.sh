#!/bin/sh
# damaged.sh - a member whose files are damaged is named at once, and heal replaces it
. "${srcdir:-.}/tests/env.sh"
for program in etcd etcdctl; do command -v $program >/dev/null || skip "$program is not installed"; done
cd "$test_dir" || exit 1

client() { (eval "$(memories env one)" && exec etcdctl --command-timeout 60s "$@"); }
is_named() { memories status one | finds "its data is damaged; .memories heal"; }
# damage NODE FILE OFFSET…
damage() {
    file=$(echo "$MEMORIES_STATE_DIR"/local/*/nodes/"$1"/data/etcd/member/$2)
    node=$1
    shift 2
    expect 0 memories stop one
    for offset; do printf XXXXXXXX | dd of="$file" bs=1 seek="$offset" conv=notrunc status=none; done
    expect 1 memories start one --timeout 300
    contains "$err" "memories: etcd on $node keeps exiting"
    contains "$err" ": its data is damaged"
    contains "$err" "memories heal"
    wait_until 30 is_named
    expect 0 memories heal one
    equal "$(client get --print-value-only colour)" green
    memories status one | finds "^Status: running"
}

echo '{topology: consensus, provider: local, config: {isolation: process, consensus: {min_nodes: 3}}}' >one.yaml
expect 0 memories deploy one.yaml --name one
client put colour green >/dev/null
damage node2 'wal/0*.wal' 200
damage node1 'wal/0*.wal' 8 # the frame of a record, which no checksum covers
damage node3 snap/db 16 $(($(getconf PAGESIZE) + 16))

echo "beside a halted member, the cluster does not grow; and heal restarts that before it replaces another"
etcd_of() { pgrep -f "etcd --name $1 .*$test_dir"; }
kill -STOP "$(etcd_of node2)"
expect 1 memories update one --set consensus.min_nodes=5 --timeout 300
contains "$err" "memories: etcd on node2 is suspended by a signal"
equal "$(basename -a "$MEMORIES_STATE_DIR"/local/*/nodes/* | paste -sd " ")" "node1 node2 node3"
rm -r "$MEMORIES_STATE_DIR"/local/*/nodes/node3/data/etcd
kill -KILL "$(etcd_of node3)"
is_emptied() { memories status one | finds -F "etcd on node3 keeps exiting (exit 66"; }
wait_until 60 is_emptied
expect 0 memories heal one --timeout 300
equal "$(client get --print-value-only colour)" green
memories status one | finds "^Status: running"
