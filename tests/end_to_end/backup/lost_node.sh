#!/bin/sh
# lost_node.sh - `deploy --from` is killed, and a node is lost before `resume`: no empty node is reported as restored
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/crashes.sh"
need_swarm
command -v etcd >/dev/null || skip "etcd is not installed"
cd "$test_dir" || exit 1

# back_up TOPOLOGY CONFIG: writes notes.backup, which has one note
back_up() {
    echo "{name: notes, topology: $1, config: {$2}}" >notes.yaml
    expect 0 memories deploy notes.yaml
    connect notes
    remember hail 'Hail on the maize'

    rm -f notes.backup
    expect 0 memories backup notes notes.backup
    expect 0 memories delete notes
}

has_worked() { [ "$(ask_store "SELECT result IS NOT NULL FROM deployments")" = 1 ]; }

deploy_until() {
    kill_until "has_phase notes restoring wanted" deploy --from notes.backup
    kill_until "$1" resume notes
}

is_refused_without() {
    for node; do lose_node notes "$node"; done
    expect 1 memories resume notes --timeout 2m
    contains "$err" "has disappeared"
    contains "$err" "deploy the backup again"
    [ ! -e "$lost_directory" ] || fail "resume has created an empty node"
    expect 0 memories delete notes
}

has_the_note() {
    has_phase notes restoring "" || fail "the restore is not finished"
    connect notes
    recalls maize hail
    expect 0 memories delete notes
}

echo "a node that is lost before it receives the data is replaced"
back_up standalone ""
has_node() { [ "$(ask_store "SELECT count(*) FROM resources WHERE node = 'node1' AND state = 'stopped'")" = 1 ]; }
deploy_until has_node
lose_node notes node1
expect 0 memories resume notes
has_the_note

echo "a node that is lost afterwards is not"
for phase in put check; do
    deploy_until "has_phase notes restoring $phase"
    is_refused_without node1
done

echo "a restore into a deployment that has never worked is rolled back"
has_started() { [ "$(ask_store "SELECT count(*) FROM resources WHERE node = 'node1' AND state = 'ready'")" = 1 ]; }
is_recorded() { memories show notes >/dev/null 2>&1; }
kill_until is_recorded deploy notes.yaml
kill_until has_started resume notes
kill_until "has_phase notes restoring put" restore notes notes.backup
kill_until "has_phase notes restoring check" resume notes
if has_worked; then fail "the deployment has been healthy"; fi
lose_node notes node1
expect 1 memories resume notes
contains "$err" "has disappeared"
expect 0 memories restore notes notes.backup
has_the_note

echo "the lost members of a cluster are not replaced either"
back_up consensus "server: {}"
deploy_until "has_phase notes restoring check"
is_refused_without node1 node2 node3

echo "heal replaces a member after the restored data has worked"
for condition in has_worked "has_phase notes restoring end"; do
    deploy_until "$condition"
    lose_node notes node2
    expect 1 memories resume notes
    contains "$err" "memories heal"
    expect 0 memories heal notes
    has_the_note
done

echo "a swarm replaces only a node that has received no volume"
back_up swarmed "swarm: {manager_nodes: 1, worker_nodes: 2}"
deploy_until "has_phase notes restoring check"
holder=$(ask_store "SELECT membership ->> '$.restoring.filled[0]' FROM deployments")
is_refused_without "${holder:-worker-1}"

spare=worker-2
different "$holder" $spare "the notes are on the node that the test loses"
deploy_until "has_phase notes restoring check"
lose_node notes $spare
expect 0 memories resume notes
has_the_note

deploy_until has_worked
lose_node notes $spare
expect 0 memories heal notes
has_the_note
