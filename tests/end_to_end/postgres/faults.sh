#!/bin/sh
# faults.sh [FAULT:ROLE]… - kills, power cuts and partitions under load lose no commit, and make no second primary
#
# No command runs between a fault and the commits that follow it. The lines `commits:` have the counts and pauses.
# Without arguments it has each fault but those of failover.sh.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"
can_isolate || skip "$why_not"
command -v etcdctl >/dev/null || skip "etcdctl is not installed (apt-get install etcd-client)"

# signal SIGNAL PROGRAM - on the node
signal() {
    pids=$(ps -o pid=,comm= -p "$(ip netns pids "$network" | paste -sd,)" | awk -v name="$2" '$2 == name { print $1 }')
    [ -n "$pids" ]
    for pid in $pids; do kill -s "$1" "$pid" 2>/dev/null || :; done
}

# drop ADDRESSES - the node's packets from and to these
drop() {
    ip netns exec "$network" nft -f - <<EOF
table ip fault {
    chain in { type filter hook input priority -10; ip saddr { $1 } drop; }
    chain out { type filter hook output priority -10; ip daddr { $1 } drop; }
}
EOF
}

# The worst case: after an election etcd gives each lease, and so the primary's lock, its whole time again.
lead_etcd() {
    tls=$(dirname "$(postgres_output db "$node" data_directory)")/config/tls
    endpoints=$(postgres_status db '",".join(m["address"].replace(":5432", ":2379") for m in s["members"])')
    set -- etcdctl --cacert "$tls/ca.crt" --cert "$tls/node.crt" --key "$tls/node.key" --endpoints "$endpoints"
    expect 0 "$@" move-leader "$("$@" member list | awk -F ', ' -v name="$node" '$3 == name { print $1 }')"
}

begin() {
    case $1 in
    kill-*) signal KILL "${1#kill-}" ;;
    freeze-patroni) signal STOP patroni ;;
    freeze-node) for program in python3 patroni postgres etcd; do signal STOP $program; done && drop 0.0.0.0/0 ;;
    partition) # clients still reach it
        drop "$(for other in node1 node2 node3; do
            [ $other = "$node" ] || postgres_output db $other private_address
        done | paste -sd,)"
        ;;
    power-cut) # nobody hears its connections end
        drop 0.0.0.0/0
        postgres_kill_node db "$node"
        ;;
    *) fail "there is no fault $1" ;;
    esac
}

end() {
    case $1 in
    freeze-node) # the launcher wakes last, so that Patroni alone has to find out
        for program in postgres patroni etcd; do signal CONT $program; done
        ip netns exec "$network" nft delete table ip fault
        wait_until 60 has_given_way
        signal CONT python3
        ;;
    partition | power-cut) ip netns exec "$network" nft delete table ip fault ;;
    esac
    [ "$1" != power-cut ] || expect 0 memories start db
}
has_given_way() { memories logs db --node "$node" --lines 200 | finds -iE 'has lost its lock|demot'; }

[ $# != 0 ] || set -- power-cut:primary kill-postgres:primary kill-patroni:primary kill-etcd:primary freeze-patroni:primary \
    power-cut:sync-standby partition:sync-standby

# The sum of the timeouts in the manual's table.
pause_max_s=$(awk -F '|' '/^#/ { is_failover = $0 == "## Failover" } is_failover && $3 ~ /^ [0-9]+ s $/ { sum += $3 }
    END { print sum + 0 }' "$srcdir/docs/topologies/postgres.md")

echo '{topology: postgres, provider: local, config: {isolation: namespace}}' >"$test_dir/db.yaml"
expect 0 memories deploy "$test_dir/db.yaml" --name db
for fault in "$@"; do
    writers_start db
    wait_until 60 postgres_is_settled db
    node=$(postgres_node db "${fault#*:}")
    network=$(postgres_output db "$node" instance_id)
    lead_etcd
    begin "${fault%:*}"
    writers_await url
    end "${fault%:*}"
    wait_until 60 postgres_is_settled db
    writers_check "$fault" "$pause_max_s"
done
