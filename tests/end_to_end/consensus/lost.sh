#!/bin/sh
# lost.sh - members that lose their data: one, a majority, all; with the guard, and as members without it behave
. "${srcdir:-.}/tests/env.sh"
for program in etcd etcdctl; do command -v $program >/dev/null || skip "$program is not installed"; done
cd "$test_dir" || exit 1

client() { (eval "$(memories env one)" && exec etcdctl --command-timeout 60s "$@"); }
has_key() { equal "$(client get --print-value-only colour)" green; }
# empty NODE… - while the cluster is off
empty() {
    expect 0 memories stop one
    for node; do find "$MEMORIES_STATE_DIR"/local/*/nodes/"$node"/data -mindepth 1 -delete; done
}
# permit NODE… - they start without data, like members from before the guard
permit() { for node; do (cd "$MEMORIES_STATE_DIR"/local/*/nodes/"$node"/data && mkdir -p etcd/member/wal/first-start); done; }
says() {
    expect 0 memories status one
    case $out in *"$1"*) ;; *) return 1 ;; esac
}
save_and_restore() {
    expect 0 memories backup one "$1"
    expect 0 memories restore one "$1"
    has_key
    wait_until 20 says "Status: running"
}

echo '{topology: consensus, provider: local, config: {isolation: process, consensus: {min_nodes: 3}}}' >one.yaml
expect 0 memories deploy one.yaml --name one
client put colour green >/dev/null

echo "beside two without data, the third is not given up"
empty node1 node2
expect 1 memories start one
wait_until 20 says "node1 and node2 have none; node3 may still have the data, so first try"
expect 1 memories heal one --allow-data-loss
contains "$err" "memories restore"
save_and_restore first.backup

echo "nor if they form a cluster of their own"
empty node2 node3
permit node2 node3
expect 1 memories start one
contains "$err" "node1 may still have"
says "Status: unavailable"
save_and_restore second.backup

echo "one is replaced"
empty node1
expect 1 memories start one
contains "$err" "etcd on node1 has lost its data"
wait_until 30 says "2 of 3 members are healthy"
expect 0 memories heal one
has_key

echo "of members that have lost only their logs, the furthest gives the backup"
nodes=$(echo "$MEMORIES_STATE_DIR"/local/*/nodes)
client put colour red >/dev/null
expect 0 memories stop one
cp "$nodes/node2/data/etcd/member/snap/db" older.db
expect 0 memories start one
client put colour green >/dev/null
empty node1
cp older.db "$nodes/node2/data/etcd/member/snap/db"
rm "$nodes"/node[23]/data/etcd/member/wal/*.wal
expect 1 memories start one
save_and_restore third.backup

echo "without any data, a person lets it begin again"
empty node1 node2 node3
expect 1 memories start one
wait_until 20 says "data is lost"
expect 0 memories heal one --allow-data-loss
wait_until 20 says "Status: running"
prints_nothing client get colour

echo "writes don't hide that a cluster with the same id has taken its place"
empty node1 node2 node3
permit node1 node2 node3
expect 0 memories start one
for i in 1 2 3 4 5; do client put heartbeat $i >/dev/null; done
says "data is lost"
expect 0 memories heal one --allow-data-loss
wait_until 20 says "Status: running"
equal "$(client get --print-value-only heartbeat)" 5

echo "an older copy that is put back while it is stopped is noticed"
expect 0 memories stop one
for node in node1 node2 node3; do cp -a "$nodes/$node/data/etcd" $node.older; done
expect 0 memories start one
client put heartbeat 6 >/dev/null
empty node1 node2 node3
for node in node1 node2 node3; do mv $node.older "$nodes/$node/data/etcd"; done
expect 0 memories start one
wait_until 20 says "it reverted from revision"
