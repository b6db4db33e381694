#!/bin/sh
# traps.sh - whatever its service does, a machine driver leaves no machine unrecorded, and takes none for deleted
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hoster.sh"

hosts_network "$@"
hoster_start
cd "$test_dir"
printf '%s\n' 'topology: standalone' 'provider: hoster' 'config: {workload: {command: [sleep, infinity]}}' >site.yaml

state() { { memories status site --json || :; } | jq -r '.members[0].state'; }
creations() { matching -c '^POST /machines$' "$hosts_dir/requests"; }

# kill_during_creation NAME - the service has made the machine, and memories has not got the answer
kill_during_creation() {
    hoster_faults '{"hold": true, "lag_s": 2}'
    memories deploy site.yaml --name "$1" &
    wait_until 60 has_machines 1
    kill -KILL $!
    wait $! || :
    hoster_faults '{"hold": false}'
}

echo "delete after a kill finds the machine, although the list lags and nobody can log in"
kill_during_creation idle
expect 0 memories delete idle --yes
equal "$(machine_count)" 0

echo "resume after a kill adopts it"
: >"$hosts_dir/requests"
kill_during_creation site
expect 0 memories resume site
equal "$(creations) $(machine_count)" "1 1"
expect 0 memories delete site --yes

echo "a rate limit, a lost request and a lost answer lead to one machine"
: >"$hosts_dir/requests"
hoster_faults '{"throttle": 1}'
expect 0 memories plan site.yaml
hoster_faults '{"drop": 1, "lose": 1, "lag_s": 3}'
expect 0 memories deploy site.yaml --name site
equal "$(creations) $(machine_count) $(state)" "2 1 ready"
hoster_faults '{"throttle": 2}'
equal "$(state)" ready
machine=$(machine_of node1 id)

echo "a list that fails or lacks the machine does not make it lost"
hoster_faults '{"list_status": 404}'
expect 1 memories heal site --allow-data-loss --yes
hoster_faults '{"list_status": 200, "omit": "site"}'
expect 0 memories status site
contains "$err" "the hosting service does not list the machine, but the machine responds to an SSH login"
expect 0 memories heal site --allow-data-loss --yes
hoster_faults '{"omit": ""}'
equal "$(machine_of node1 id)" "$machine"

echo "an address of Docker's in the list does not move the node"
address=$(machine_of node1 address)
hoster_faults "{\"shown\": {\"$address\": \"10.0.0.200\"}}"
expect 0 memories update site
equal "$(state) $(memories status site --json | jq -r '.members[0].address')" "ready $address"
hoster_faults '{"shown": {}}'

echo "another machine at the same address gets no login"
at_console node1 delete
expect 0 memories deploy site.yaml --name neighbour
equal "$(machine_of node1 address)" "$address"
memories exec site -- touch /run/intruded && fail "exec has reached the neighbour"
expect 1 on_machine node1 test -e /run/intruded
equal "$(state)" lost
expect 0 memories delete site --yes
equal "$(machine_count)" 1

echo "a first login to a machine that lacks the proof pins nothing"
hoster_faults "{\"shown\": {\"10.0.0.12\": \"$address\"}}"
memories deploy site.yaml --name idle 2>progress &
wait_until 60 finds "can't log in at $address" progress
kill -KILL $!
wait $! || :
finds "a different machine responds at the machine's address" progress
hoster_faults '{"shown": {}}'
expect 0 memories delete idle --yes

echo "another account's credentials delete nothing, also while the machine is off"
export HOSTER_NAMES_ACCOUNT=yes
expect 0 memories stop neighbour
hoster_faults '{"account": "second"}'
expect 1 memories delete neighbour --yes
contains "$err" "belongs to the account first"
unset HOSTER_NAMES_ACCOUNT
expect 1 memories delete neighbour --yes
contains "$err" "the hosting service lists no machine of this deployment"

echo "a machine that was renamed is still found"
hoster_faults "{\"account\": null, \"names\": {\"$(machine_of node1 id)\": \"Keep me!\"}}"
equal "$(memories status neighbour --json | jq -r '.members[0].state')" stopped
expect 0 memories delete neighbour --yes
equal "$(machine_count)" 0
