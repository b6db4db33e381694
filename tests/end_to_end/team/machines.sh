#!/bin/sh
# machines.sh - several machines and agents manage one deployment through a real firewall, and none locks another out
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
command -v etcd >/dev/null || skip "etcd is not installed"
aws_machines
. "$srcdir/tests/end_to_end/lib/agent.sh"
start_aws
cd "$test_dir"
unset CI

# at N: from now on this is the machine with the address 203.0.113.N
at() {
    ip address replace "203.0.113.$1/32" dev lo
    ip route replace 198.51.100.0/24 dev lo src "203.0.113.$1"
    cloud_seen_as "203.0.113.$1"
    MEMORIES_STATE_DIR=$test_dir/machine$1
}
# admitted "N…"
admitted() { cloud_is '" ".join(sorted({rule[3][10] for rule in state["securityGroup"][0]["rules"] if "203." in rule[3]}))' "$1"; }
status_says() { memories status one --json | finds -F "$1"; }

export MEMORIES_STATE="$test_dir/team" MEMORIES_STATE_PASSPHRASE="the team's passphrase"
echo '{topology: consensus, provider: aws, name: one, config: {region: us-west-2, consensus: {min_nodes: 1}}}' >one.yaml
at 1
expect 0 memories state init "$MEMORIES_STATE"

echo "another machine finishes a deployment, and a third updates it"
expect 0 "$cloud_program" deploy --no-wait one.yaml
at 2
expect 0 memories resume one --timeout 2m
at 3
expect 0 memories update one one.yaml
echo "$err" | lacks "no longer"
admitted "1 2 3"
at 1
expect 0 memories plan one one.yaml --detailed-exitcode

echo "a colleague's first status lets them in, as soon as the cloud allows it"
at 4
cloud_steer faults '[{"action": "AuthorizeSecurityGroupIngress", "kind": "refuse", "why": "permission", "count": 0}]'
expect 0 memories status one --json
contains "$err" "can't allow this machine through"
cloud_steer faults '[]'
expect 0 memories status one --json
contains "$out" "1 of 1 members"
contains "$err" "now allows access from this machine"
admitted "1 2 3 4"

echo "a list in the configuration puts all others out"
expect 0 memories update one --set 'network.operators=[203.0.113.4/32, 203.0.113.9/32]'
admitted "4 9"
expect 0 memories update one one.yaml
admitted 4

echo "an agent lets itself in, and its restore test leaves the team's deployments alone"
expect 0 memories update one --set "backup={every: 1d, to: 'file://$test_dir/vault', prove_isolation: process,
    copy: [printenv, MEMORIES_STATE_PASSPHRASE]}"
status_says "no agent is running"
at 5
export MEMORIES_STATE_LEASE_S=6
agent_clock 20
agent_start
wait_until 90 agent_has_logged "the backup was restored on this machine, and the restored deployment worked"
admitted "4 5"

echo "all see its incidents; a second agent stands by until it is gone"
MEMORIES_STATE_DIR=$test_dir/machine6
wait_until 30 status_says "printenv exited with code 1" # it does not inherit the passphrase
memories status one --json | lacks "no agent is running"
first_agent=$agent_pid
end_first_agent() { [ -z "$first_agent" ] || kill "$first_agent"; }
at_exit end_first_agent
agent_log=$test_dir/second.log
agent_start
wait_until 30 agent_has_logged "standing by"
kill "$first_agent"
wait "$first_agent"
first_agent=
lacks backup <"$agent_log"
wait_until 90 agent_has_logged "taking over"
wait_until 60 agent_has_logged ".000002."
agent_stop
unset MEMORIES_STATE_LEASE_S
gone one
