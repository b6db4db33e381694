#!/bin/sh
# removed_programs.sh - programs are removed from this machine, or hang, while a deployment runs with them
if [ -z "${HAS_OWN_MOUNTS:-}" ]; then
    unshare --mount true 2>/dev/null || { . "${srcdir:-.}/tests/assert.sh" && skip "it can't hide a program here"; }
    HAS_OWN_MOUNTS=1 exec unshare --mount "$0"
fi
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
PATH=$PATH:/usr/sbin:/sbin
rm -f "$test_dir/go-programs/etcd" # so that there is only one to hide
etcd=$(command -v etcd) || skip "etcd is not installed (apt-get install etcd-server)"
haproxy=$(command -v haproxy) || skip "haproxy is not installed"
cd "$test_dir" || exit 1

remove() { mount --bind /dev/null "$1"; }
put_back() { umount "$1"; }
# deploy TOPOLOGY KEYS
deploy() {
    echo "{topology: $1, provider: local, config: {isolation: process, server: {}, $2}}" >notes.yaml
    expect 0 memories deploy notes.yaml --name notes
    id=$(id_in "$out")
}
balanced='network: {load_balancer: true}'

echo "a restart that could not succeed switches nothing off"
deploy consensus "$balanced"
remove "$etcd"
expect 1 memories restart notes --node node2
contains "$err" "apt-get install etcd-server"
expect 1 memories rotate notes
contains "$err" "apt-get install etcd-server"
put_back "$etcd"
remove "$haproxy"
expect 1 memories restart notes
contains "$err" "apt-get install haproxy"
expect 4 env MEMORIES_LIBEXEC_DIR="$test_dir" memories restart notes
contains "$err" "apt-get reinstall memories-provider-local"
await_healthy 3 notes

echo "it can be deleted without HAProxy"
expect 0 timeout 100 memories delete notes
[ ! -e "$MEMORIES_STATE_DIR/local/$id" ] || fail "its directory is left"

echo "what a node lacks is told once, however often it is asked"
deploy consensus ''
expect 0 memories restart notes
equal "$(printf '%s\n' "$err" | grep -c 'node1 stores no notes')" 1
expect 0 memories delete notes
put_back "$haproxy"

echo "no command stops a node that could not start again"
cp "$(command -v sleep)" idle
echo "{topology: standalone, provider: local, config: {isolation: process, workload: {command: [sleep, infinity]}}}" >idle.yaml
expect 0 memories deploy idle.yaml --name idle
expect 0 memories update idle --set "workload.command=[$test_dir/idle, infinity]"
expect 0 memories backup idle first.backup
rm idle
for command in 'backup idle second.backup' 'restore idle first.backup --yes' 'restart idle'; do
    # shellcheck disable=SC2086 # a list of words
    expect 4 memories $command
    contains "$err" "can't execute $test_dir/idle"
    expect 0 memories status idle
    contains "$out" 'Status: running'
done

echo "a release whose program is missing can be rolled back"
expect 0 memories rollback idle
expect 0 memories delete idle

echo "a balancer that hangs does not keep its deployment"
deploy standalone "$balanced"
supervisor=$(cut -d ' ' -f 1 "$MEMORIES_STATE_DIR/local/$id/balancer/lock")
master=$(pgrep -P "$supervisor" -x haproxy) || fail "the balancer has no HAProxy"
kill -STOP "$master"
expect 0 timeout 300 memories delete notes
[ ! -e "/proc/$master" ] || fail "the HAProxy that hung is left"
