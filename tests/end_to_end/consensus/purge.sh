#!/bin/sh
# purge.sh - a deleted or replaced note is in no new backup, and after a purge in no file of any member
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
command -v etcdctl >/dev/null || skip "etcdctl is not installed (apt-get install etcd-client)"
cd "$test_dir" || exit 1

ctl() { etcdctl --dial-timeout 60s --command-timeout 60s "$@"; }
revision() { ctl get none -w fields | sed -n 's/"Revision" : //p'; }
files_with() { LC_ALL=C grep -rlsF "$1" "$MEMORIES_STATE_DIR" || :; }

echo '{topology: consensus, provider: local, config: {isolation: process, server: {},
    consensus: {heartbeat_interval_ms: 300, election_timeout_ms: 3000}}}' >three.yaml
expect 0 memories deploy three.yaml --name three
connect three
remember stays "the barn is ochre4711"
remember goes "$(seq -s ' ' 3000) the diagnosis is quinsy0815"
remember changes "it was quinsy0815"
expect 0 ctl put leased key --lease "$(ctl lease grant 3600 | cut -d ' ' -f 2)"
before=$(revision)
equal "$(call PUT /v1/memories/changes '{"text": "the barn has a door"}')" 200
equal "$(call DELETE /v1/memories/goes)" 200

echo "a backup lacks them at once, and the cluster keeps its old revisions"
expect 0 memories backup three clean.backup
expect 0 grep -qa ochre4711 clean.backup
expect 1 grep -qa -e quinsy0815 -e default/goes clean.backup
contains "$(ctl get /memories-server/1/notes/default/goes --rev "$before")" quinsy0815

echo "without a place to compact it there is a backup all the same"
expect 0 env TMPDIR="$test_dir/none" memories backup three whole.backup
contains "$out$err" "may still contain deleted"
expect 0 grep -qa quinsy0815 whole.backup

echo "a purge takes them out of all files"
for file in node1/data/etcd/member/wal node2/data/etcd/member/wal node3/data/etcd/member/snap/db; do
    contains "$(files_with quinsy0815)" "$file"
done
for log in "$MEMORIES_STATE_DIR"/local/*/nodes/node1/data/etcd/member/wal/*.wal; do head -c 1M "$log" >"$log.broken"; done
for snap in "$MEMORIES_STATE_DIR"/local/*/nodes/node3/data/etcd/member/snap; do cp "$snap/db" "$snap/tmp4711"; done
expect 2 memories action three purge revision=1000000
expect 0 memories action three purge --json
equal "$(printf %s "$out" | grep -o '"verified":true' | wc -l)" 3
equal "$(files_with quinsy0815 | matching /etcd/)" ""
wait_until 30 prints_nothing files_with quinsy0815

echo "the members start from what is left"
expect 0 memories stop three
expect 0 memories start three
connect three
recalls barn "changes stays"
expect 0 memories delete three

echo "and so does a cluster from the backup"
expect 0 memories deploy --from clean.backup --name copy --set consensus.min_nodes=1
connect copy
expect 1 ctl get none --rev $(($(revision) - 1)) # else the backup's old revisions would stay
contains "$err" "has been compacted"
recalls barn "changes stays"
equal "$(call GET /v1/memories/goes)" 404
contains "$(ctl lease timetolive --keys "$(ctl lease list | tail -n 1)")" leased
remember later "a second barn"
