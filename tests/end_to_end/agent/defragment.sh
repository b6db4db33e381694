#!/bin/sh
# defragment.sh - the agent gives a real etcd its free room back, and leaves its old revisions to a person
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/full_etcd.sh"

command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
command -v etcdctl >/dev/null || skip "etcdctl is not installed (apt-get install etcd-client)"

ctl() { etcdctl --dial-timeout 60s --command-timeout 60s "$@"; }
# room MEMBER - of the status
room() { memories status one --json | sed -n "s/.*\"room\":{[^}]*\"$1\":\([0-9a-z]*\).*/\1/p"; }
is_full() { [ "$(room is_full)" = "$1" ]; }

echo '{topology: consensus, provider: local, config: {isolation: process, healing: false,
    consensus: {min_nodes: 1, quota_mib: 12, compact_after_s: 0}}}' >"$test_dir/one.yaml"
expect 0 memories deploy "$test_dir/one.yaml" --name one
eval "$(memories env one)"
expect 0 ctl put colour green -w fields
first=$(printf '%s\n' "$out" | sed -n 's/"Revision" : //p')
expect 0 ctl put colour blue

head -c 524288 /dev/zero | tr '\0' x >"$test_dir/value"
fill_with_revisions 21 ctl
wait_until 30 is_full true

echo "a cluster that is full of old revisions is told of, and keeps them"
agent_clock 300
agent_start
wait_until 30 events_have one "of the available 12.0 MiB"
wait_until 60 events_have one "refused: with its old revisions"
equal "$(ctl get colour --rev "$first" --print-value-only)" green

echo "when they are compacted it is defragmented, and takes writes again"
expect 0 ctl compaction --physical "$(ctl get colour -w fields | sed -n 's/"Revision" : //p')"
wait_until 60 is_full false
expect 0 ctl put other key
equal "$(ctl get colour --print-value-only)" blue
[ "$(room size_bytes)" -lt 2000000 ] || fail "the database still has $(room size_bytes) bytes"
wait_until 30 events_say_over one "of the available 12.0 MiB"
agent_stop
