#!/bin/sh
# purge.sh - the agent purges a cluster at rest, but no revision that is younger than compact_after_s
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
command -v etcdctl >/dev/null || skip "etcdctl is not installed (apt-get install etcd-client)"

ctl() { etcdctl --dial-timeout 60s --command-timeout 60s "$@"; }
revision() { ctl get none -w fields | sed -n 's/"Revision" : //p'; }
files_with() { LC_ALL=C grep -rlsF "$1" "$MEMORIES_STATE_DIR" || :; }
has_noted() { grep -rqs "\"$1\":$2,\|\"$1\":$2}" "$MEMORIES_STATE_DIR/agent"; }

echo '{topology: consensus, provider: local, config: {isolation: process, healing: false,
    consensus: {min_nodes: 1, compact_after_s: 7200}}}' >"$test_dir/one.yaml"
expect 0 memories deploy "$test_dir/one.yaml" --name one
eval "$(memories env one)"
expect 0 ctl put old quinsy0815
expect 0 ctl del old

echo "a cluster from before the key gets it by an update"
expect 1 memories action one purge
contains "$err" consensus.purge_after_s=
expect 0 memories update one --set consensus.purge_after_s=60
contains "$(memories status one --json)" '"after_s":7200'

seen=$(revision)
agent_start
wait_until 30 has_noted revision "$seen"
agent_stop
expect 0 ctl put young ochre4711
young=$(revision)
expect 0 ctl del young
contains "$(files_with quinsy0815)" member/wal
equal "$(count_events one purging)" 0

echo "two hours later"
agent_clock_ahead 7200
agent_start
wait_until 200 has_noted purged_revision "$seen"
agent_stop
equal "$(files_with quinsy0815)" ""
equal "$(ctl get young --rev "$young" --print-value-only)" ochre4711
equal "$(revision)" $((young + 1))

echo "the latest revision may only count as compacted; the one that the purge writes then is no reason for another"
expect 0 ctl compact $((young + 1))
agent_start
wait_until 30 has_noted revision $((young + 1))
agent_stop
agent_clock_ahead 15000
agent_start
wait_until 200 has_noted purged_revision $((young + 3))
agent_stop
equal "$(revision)" $((young + 3))
