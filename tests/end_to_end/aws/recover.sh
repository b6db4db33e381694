#!/bin/sh
# recover.sh - deployments whose record is lost: found on AWS by their marks, put on record again, and managed on
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/cloud_recover.sh"

aws_machines
refuse_logins # these machines have no sshd
start_aws

changes='[call for call in calls if not call.startswith(("Describe", "Get", "List"))]'

# ---- One node, with everything that AWS can watch of it ----

cat >"$test_dir/watched.yaml" <<'END'
topology: standalone
provider: aws
config:
  region: us-west-2
  workload: {command: [sleep, infinity]}
  network: {security: {rules: [{name: web, protocol: tcp, ports: ["80", "8000-8010"], source_ranges: [0.0.0.0/0, "2001:DB8:0:0::/48"]}]}}
  monitoring: {enabled: true, metrics: [cpu_utilization, memory_usage], alerts: [{type: cpu, threshold: 80, duration: 300, notify: [ops@example.com]}]}
  logging: {cloudwatch: {enabled: true, log_group: /ours/logs}, retention_days: 30}
END
expect 0 memories deploy "$test_dir/watched.yaml"
id=$(identity)
before=$(aws_ask state)
instance=$(aws_ask 'state["instance"][0]["id"]')

forget_everything
expect 0 memories list
equal "$out" ""
expect 4 memories show "$id"
aws_forget
expect 0 memories recover --provider aws --region us-west-2
contains "$out" "$id"
contains "$out" "node1 ready"
contains "$err" "memories recover DEPLOYMENT FILE"
aws_is 'len(calls)' 10
expect 0 memories recover --provider aws --region eu-central-1
contains "$out" "No deployments were found in eu-central-1."
expect 4 memories show "$id"

expect 0 memories recover "$id" "$test_dir/watched.yaml"
equal "$out" "Recovered deployment $id: running"
nothing_differs
aws_is 'state' "$before"
expect 0 memories show "$id" --audit --json
contains "$out" "$instance"
contains "$out" "\"status\":\"running\""
contains "$out" "\"event\":\"recover\""
expect 1 memories recover "$id" "$test_dir/watched.yaml"
contains "$err" "is already recorded"
expect 0 memories recover --provider aws --region us-west-2 --json
contains "$out" '"recorded":true'
unchanged "$id" "$test_dir/watched.yaml"

expect 0 memories stop "$id"
aws_is 'state["instance"][0]["state"]' stopped
recover_from "$test_dir/watched.yaml"
equal "$out" "Recovered deployment $id: stopped"
expect 0 memories start "$id"
aws_is '[(one["id"], one["state"]) for one in state["instance"]]' "[('$instance', 'running')]"
expect 0 memories status "$id"

# What is not as the configuration says is told, and shows in the plan; what is gone, too.
differences_are_told "firewall/rules: rules differs from the configuration"
expect 0 memories plan --deployment "$id" "$test_dir/other.yaml"
contains "$out" "4 operations"
contains "$out" "update node/node1 (aws.instance)"
differences_are_mended
gone "$id"

# ---- Wrong ones ----

expect 4 memories recover standalone-aws-20260225-123456 "$test_dir/watched.yaml"
contains "$err" "provider aws has no resources of standalone-aws-20260225-123456 in us-west-2 of the account 123456789012"
expect 3 memories recover consensus-aws-20260225-123456 "$test_dir/watched.yaml"
contains "$err" "does not match the configuration, which specifies topology standalone on provider aws"
expect 2 memories recover standalone-aws-20260225-123456
contains "$err" "needs FILE"

# ---- Cut off while it was made: what is there goes on record, and the rest is made ----

aws_config plain ''
expect 137 env MEMORIES_CRASH_AT=20 "$aws_program" deploy --no-wait "$test_dir/plain.yaml"
aws_is '"vpc" in state, "instance" in state' '(True, False)'
id=$(last)
recover_from "$test_dir/plain.yaml"
contains "$err" "node/node1: does not exist: memories resume $id creates it"
equal "$out" "Recovered deployment $id: interrupted"
expect 0 memories list
contains "$out" "interrupted"
expect 0 "$aws_program" resume "$id" --no-wait
aws_is 'sorted((kind, len(things)) for kind, things in state.items())' "[('instance', 1), ('internetGateway', 1), ('securityGroup', 1), ('subnet', 1), ('volume', 1), ('vpc', 1)]"
unchanged "$id" "$test_dir/plain.yaml"

# ---- Two in a region: each is its own ----

expect 0 "$aws_program" deploy --no-wait "$test_dir/plain.yaml"
other=$(memories __complete delete '' | cut -f 1 | grep -vx "$id")
forget_everything
expect 0 memories recover --provider aws
for one in "$id" "$other"; do printf '%s\n' "$out" | finds "^$one  *standalone  *6  *no  *node1 ready$" || fail "no $one in $out"; done
sed 's/us-west-2/eu-central-1/' "$test_dir/plain.yaml" >"$test_dir/elsewhere.yaml"
expect 4 memories recover "$other" "$test_dir/elsewhere.yaml"
contains "$err" "provider aws has no resources of $other in eu-central-1 of the account 123456789012"
contains "$err" "try another location"
for one in "$other" "$id"; do
    expect 0 memories recover "$one" "$test_dir/plain.yaml"
    equal "$out" "Recovered deployment $one: running"
done
expect 0 memories delete "$other"
aws_is '{thing["tags"]["memories-deployment"] for kind in ("vpc", "instance") for thing in state[kind]}' "{'$id'}"
gone "$id"

# ---- Nodes without public addresses, behind a NAT gateway ----

expect 0 memories deploy "$srcdir/tests/golden/aws/private.yaml"
id=$(identity)
recover_from "$srcdir/tests/golden/aws/private.yaml"
nothing_differs
unchanged "$id" "$srcdir/tests/golden/aws/private.yaml"
expect 0 memories delete "$id"
AWS_REGION=eu-central-1 aws_is state '{}'

# ---- A cluster: its members' certificates are found on them, its authority's key is not ----

cat >"$test_dir/consensus.yaml" <<'END'
{topology: consensus, provider: aws, config: {region: us-west-2, login_key: false, consensus: {algorithm: raft, min_nodes: 3}}}
END
# Before any node had one, none are lost.
aws_steer faults '[{"action": "RunInstances", "kind": "refuse", "count": 0}]'
expect 1 "$aws_program" deploy --no-wait --keep-on-failure "$test_dir/consensus.yaml"
aws_steer faults '[]'
id=$(last)
recover_from "$test_dir/consensus.yaml"
case $err in *certificates*) fail "none were made: $err" ;; esac
expect 0 "$aws_program" resume "$id" --no-wait
aws_is 'len(state["instance"])' 3
gone "$id"

if command -v etcd >/dev/null; then
    expect 0 memories deploy "$test_dir/consensus.yaml"
    id=$(identity)
    original=$MEMORIES_STATE_DIR
    recover_from "$test_dir/consensus.yaml"
    contains "$err" "certificates: were found on the nodes, but the key of their certificate authority is lost"
    await_healthy 3 "$id"
    unchanged "$id" "$test_dir/consensus.yaml"
    expect 0 memories stop "$id"
    expect 0 memories start "$id"
    sed 's/min_nodes: 3/min_nodes: 5/' "$test_dir/consensus.yaml" >"$test_dir/larger.yaml"
    aws_forget
    expect 1 memories update "$id" "$test_dir/larger.yaml"
    contains "$err" "the key to sign a new certificate is not on this machine"
    expect 0 memories status "$id"
    unchanged "$id" "$test_dir/consensus.yaml"
    aws_is "$changes" "[]"

    # With the key from where it was deployed nothing is lost.
    cp "$original/secrets/$id/ca.key" "$MEMORIES_STATE_DIR/secrets/$id/ca.key"
    expect 0 memories update "$id" "$test_dir/larger.yaml"
    await_healthy 5 "$id"
    gone "$id"

    # Who may not see what the nodes were given can't speak with them, and is told so.
    expect 0 memories deploy "$test_dir/consensus.yaml"
    id=$(identity)
    forget_everything
    aws_steer faults '[{"action": "DescribeInstanceAttribute", "kind": "refuse", "count": 0}]'
    expect 0 memories recover "$id" "$test_dir/consensus.yaml"
    contains "$err" "certificates: are lost"
    aws_steer faults '[]'
    expect 0 memories show "$id"
    expect 0 memories stop "$id"
    expect 1 memories start "$id"
    contains "$err" "the certificates of $id are lost"
    expect 0 memories stop "$id"
    expect 0 memories rotate "$id" --ca
    contains "$out" "Rotated the keys of deployment $id: stopped"
    contains "$err" "memories start $id"
    expect 0 memories start "$id"
    await_healthy 3 "$id"
    gone "$id"
else
    skip_part "etcd is not installed"
fi
