#!/bin/sh
# trouble.sh - a real etcd cluster that is full, has users, or has lost its majority is saved and brought back
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/full_etcd.sh"

command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
command -v etcdctl >/dev/null || skip "etcdctl is not installed (apt-get install etcd-client)"
command -v curl >/dev/null || skip "curl is not installed"

# ctl NAME ARGUMENT… - etcd's own client. Its variables are kept, because members may be down later.
ctl() (
    [ -s "$test_dir/$1.env" ] || memories env "$1" >"$test_dir/$1.env"
    # shellcheck disable=SC1090 # written above
    . "$test_dir/$1.env"
    shift
    exec etcdctl --dial-timeout 60s --command-timeout 60s "$@"
)
has_status() { memories status "$1" | finds "$2"; }
# write NAME KEY - a quarter of a MiB
write() { ctl "$1" put "$2" <"$test_dir/value" >"$test_dir/written" 2>&1; }
# fill NAME - with more than 10 MiB of old revisions, so that no defragmentation alone makes room
fill() {
    fill_with_revisions 40 ctl "$1"
    wait_until 30 has_status "$1" "alarm NOSPACE"
}
works() {
    equal "$(ctl "$1" get colour --print-value-only)" "$2"
    expect 0 ctl "$1" put other key
    wait_until 30 has_status "$1" "Status: running"
}
head -c 262144 /dev/zero | tr '\0' x >"$test_dir/value"

echo '{topology: consensus, provider: local, config: {isolation: process, consensus: {min_nodes: 3, quota_mib: 12}}}' \
    >"$test_dir/three.yaml"
expect 0 memories deploy "$test_dir/three.yaml" --name three
nodes=$(echo "$MEMORIES_STATE_DIR"/local/*/nodes)
expect 0 ctl three put colour green

# ---- Changes that can't be rolled out are refused, by a plan too, and leave nothing on record ----

expect 0 memories export three
recorded=$out
# refused KEY=VALUE REASON
refused() {
    expect 1 memories plan --deployment three --set "$1"
    contains "$err" "$2"
    expect 1 memories update three --set "$1"
    contains "$err" "$2"
    equal "$(memories export three)" "$recorded"
}
refused consensus.client_port=3379 "can't change from 2379 to 3379 while the members run"
refused consensus.peer_port=3380 "it is part of the address by which the members identify each other"
refused 'node_specs=[{id: a}, {id: b}, {id: c}]' "would remove all current members"

# ---- The leader is moved ----

leader() { memories status three --json | sed 's/.*"leader":"\([^"]*\)".*/\1/'; }
# moves_to NODE
moves_to() {
    expect 0 memories action three move-leader to="$1"
    equal "$out" "Leader Node: $1"
    equal "$(leader)" "$1"
}
for node in node2 node3 node3; do moves_to $node; done
expect 0 memories action three move-leader
different "$(leader)" node3 "the leader has stayed"
expect 2 memories action three move-leader to=node4
contains "$err" '"node4" is not a member'
contains "$err" "check the members with: memories status"

# ---- Full ----

fill three
expect 0 memories status three
contains "$out" "Status: degraded"
contains "$out" "free some space with \`memories defragment"
refused consensus.quota_mib=8 "with a quota of 8 MiB, the cluster would refuse all writes"
expect 0 memories restart three --node node1
contains "$err" "is full"
expect 0 memories backup three "$test_dir/full.backup"

expect 0 memories defragment three --json
contains "$out" '"compacted_revision":'
equal "$(printf '%s' "$out" | grep -o '"after_bytes":[0-9]\{1,6\}}' | wc -l)" 3
works three green
expect 0 memories show three --audit
contains "$out" defragmented

# The backup of the full cluster becomes one that takes writes, without the old revisions.
expect 0 memories deploy --from "$test_dir/full.backup" --name one --set consensus.min_nodes=1
works one green

# Keys that are in use are warned of. A defragmentation packs them closer, but in the end only a larger quota helps.
count=0
until has_status one "Warning: the database of node1 takes up"; do write one "key$((count += 1))"; done
while memories defragment one >"$test_dir/defragmented" 2>&1; do
    while write one "key$((count += 1))"; do :; done
done
contains "$(cat "$test_dir/defragmented")" "consensus.quota_mib=24"
expect 0 memories backup one "$test_dir/keys.backup"
expect 0 memories restore one "$test_dir/keys.backup"
contains "$err" "is full"
expect 0 memories update one --set consensus.quota_mib=24
works one green

# ---- With data that differ ----

# etcdctl can't raise an alarm.
(
    eval "$(memories env one)"
    curl --silent --fail --noproxy '*' --cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY" \
        --data '{"action": "ACTIVATE", "memberID": "1", "alarm": "CORRUPT"}' "$ETCDCTL_ENDPOINTS/v3/maintenance/alarm"
) >/dev/null
expect 0 memories backup one "$test_dir/corrupt.backup"
contains "$err" "has raised etcd's alarm CORRUPT: the backup contains the data of node1"
# The alarm ends with the data that it is about, and not when they come back after a restore that has failed.
expect 1 memories restore one "$test_dir/keys.backup" --fault consensus:converge:1:failed
contains "$err" "alarm CORRUPT of member 1"
wait_until 30 has_status one "alarm CORRUPT"
expect 0 memories restore one "$test_dir/corrupt.backup"
works one green
expect 0 memories delete one

# ---- Users ----

expect 0 ctl three user add root:secret
expect 0 ctl three user grant-role root root
expect 0 ctl three auth enable
grant="etcdctl --user root user grant-role memories-client root"
wait_until 30 has_status three "Warning: etcd's authentication is enabled.*$grant"
for command in "backup three $test_dir/users.backup" "defragment three" "heal three --node node3" \
    "update three --set consensus.min_nodes=4" "update three --set consensus.min_nodes=2"; do
    # shellcheck disable=SC2086 # its words
    expect 1 memories $command
    contains "$err" "$grant"
done
equal "$(memories export three)" "$recorded"
expect 0 memories restart three --node node1

expect 0 ctl three --user root:secret user add memories-client --no-password
expect 0 ctl three --user root:secret user grant-role memories-client root
fill three
expect 0 memories defragment three
works three green

# A replacement that was cut off comes first; then members join.
expect 1 memories heal three --node node3 --fault consensus:release:3:failed
expect 1 memories update three --set consensus.min_nodes=5
contains "$err" "before the replacement of node3 is finished"
expect 0 memories resume three
# A growth that was cut off has left nodes on record that are no members. The successor of node2 is not told of them.
expect 1 memories update three --set consensus.min_nodes=4 --fault local:create:1:failed
expect 0 memories heal three --node node2
case $err in *"can't be undone"*) fail "the others have the data of node2: $err" ;; esac
wait_until 30 has_status three "4 of 4 members are healthy"
for node in node2 node1; do moves_to $node; done

# ---- Without a majority ----

expect 0 ctl three put colour blue
knows_blue() { ETCDCTL_ENDPOINTS=$1 ctl survivor get colour --consistency s | finds blue; }
survivor=$(sed -n 's/.*ETCDCTL_ENDPOINTS=[^h]*\([^,]*\),.*/\1/p' "$test_dir/three.env")
grep -v ETCDCTL_ENDPOINTS "$test_dir/three.env" >"$test_dir/survivor.env"
wait_until 30 knows_blue "$survivor"
is_gone() { ! pgrep -f "etcd --name .*$1" >/dev/null; }
for node in node2 node3 node4; do
    kill -9 "$(cut -d' ' -f1 "$nodes/$node/lock")"
    wait_until 20 is_gone "$nodes/$node"
    rm -rf "${nodes:?}/$node"
done
way_out="memories deploy --from FILE --name NEW"
wait_until 30 has_status three "a majority of the members is permanently lost: .*$way_out"
for command in start heal; do
    expect 1 memories $command three
    contains "$err" "$way_out"
    case $err in *"memories heal"* | *"memories start"*) fail "$command leads in a circle: $err" ;; esac
done
expect 0 memories backup three "$test_dir/last.backup"
contains "$err" "the backup contains the data of the member node1"
expect 0 memories deploy --from "$test_dir/last.backup" --name new --set consensus.min_nodes=1
works new blue
contains "$(ctl new user list)" memories-client

# After a restart the survivor answers nobody, and still has the keys.
expect 0 ctl new put colour red
expect 0 memories stop three
expect 1 memories start three
wait_until 30 memories -q backup three "$test_dir/silent.backup"
for place in etcd etcd/member/snap/db; do # etcd's account could lay such links, to files that only root may read
    mv "$nodes/node1/data/$place" "$test_dir/elsewhere"
    ln -s "$test_dir/elsewhere" "$nodes/node1/data/$place"
    expect 1 memories backup three "$test_dir/linked.backup"
    contains "$err" "the path of the database has a symbolic link"
    rm "$nodes/node1/data/$place"
    mv "$test_dir/elsewhere" "$nodes/node1/data/$place"
done
expect 0 memories restore new "$test_dir/silent.backup"
works new blue
