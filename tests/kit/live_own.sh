#!/bin/sh
# live_own.sh [TOPOLOGY…] - our topologies pass check --live
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
for program in curl haproxy etcd etcdctl patroni psql; do command -v $program >/dev/null || skip "$program is not installed"; done
need_swarm
export TMPDIR="$test_dir"

[ $# != 0 ] || set -- standalone consensus swarmed # see live_postgres.sh
for topology; do
    memories-plugin check --live --timeout 300 --skips-ok "$builddir/plugins/topologies/$topology/.libs/topology-$topology.so" |
        tee "$test_dir/report"
    lacks '^skipped live-' "$test_dir/report"
    finds '^live-restore  *ok' "$test_dir/report"
done
