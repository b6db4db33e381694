#!/bin/sh
# recover_swarmed.sh - a swarm on AWS, with real Docker Engines, whose record is lost: alone, and with its secrets
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"

need_swarm
aws_machines
start_aws

cat >"$test_dir/swarmed.yaml" <<'END_OF_CONFIG'
topology: swarmed
provider: aws
config:
  region: us-west-2
  swarm: {manager_nodes: 1, worker_nodes: 1, min_nodes: 1, max_nodes: 4}
END_OF_CONFIG
expect 0 memories deploy "$test_dir/swarmed.yaml" --json
id=$(pick 'd["deployment_id"]' "$out")
original=$MEMORIES_STATE_DIR
members >"$test_dir/before"
secrets=$MEMORIES_STATE_DIR/secrets/$id
swarm_services() { pick 'sorted((s["Spec"]["Name"], s["ID"]) for s in d)' "$(engine manager-1 /services)"; }
swarm_services >"$test_dir/services"

all_well() { holds 'd["status"] == "running" and d["message"].startswith("'"$1 of $1"'")' status && all_run; }
unchanged() {
    expect 0 memories plan --deployment "$id" "$test_dir/swarmed.yaml"
    contains "$out" "Plan for $id: 0 operations"
}
# recovered STATUS: put on record as what it is; what was said of it is in $said
recovered() {
    expect 4 memories status "$id"
    expect 0 memories recover "$id" "$test_dir/swarmed.yaml"
    equal "$out" "Recovered deployment $id: $1"
    case $err in *"differs from the configuration"* | *"not exist"*) fail "differs: $err" ;; esac
    said=$err
    unchanged
}

# ---- The record alone: nothing is lost ----

rm -f "$MEMORIES_STATE_DIR"/memories.db*
recovered running
case $said in *certificates*) fail "they are not lost: $said" ;; esac
wait_until 60 all_well 2
equal "$(members)" "$(cat "$test_dir/before")"
expect 0 memories scale "$id" --worker-nodes 2
wait_until 60 all_well 3
expect 0 memories scale "$id" --worker-nodes 1

# ---- Switched off ----

expect 0 memories stop "$id"
rm -f "$MEMORIES_STATE_DIR"/memories.db*
recovered stopped
expect 0 memories start "$id"
wait_until 60 all_well 2

# ---- The secrets too: no node of a swarm has a certificate that opens an engine, so the operator's are missed ----

# lost: what can't be done says why, and what to do
lost() {
    contains "$err" "certificates: are lost"
    expect 0 memories show "$id"
    for command in "status $id" "services $id" "scale $id --worker-nodes 2" "heal $id" "start $id"; do
        # shellcheck disable=SC2086 # words
        expect 1 memories $command
        contains "$err" "the certificates of $id are lost"
        contains "$err" "copy $MEMORIES_STATE_DIR/secrets/$id from the machine that created the deployment"
        contains "$err" "with downtime: memories rotate $id --ca"
    done
}
MEMORIES_STATE_DIR=$test_dir/bare
export MEMORIES_STATE_DIR
expect 0 memories recover --provider aws
contains "$out" "manager-1 ready, worker-1 ready"
expect 0 memories recover "$id" "$test_dir/swarmed.yaml"
lost

# With what was copied all goes on.
cp -r "$original/secrets/$id" "$MEMORIES_STATE_DIR/secrets/"
wait_until 60 all_well 2
equal "$(members)" "$(cat "$test_dir/before")"
unchanged
expect 0 memories heal "$id"
sed 's/manager_nodes: 1/manager_nodes: 2/; s/worker_nodes: 1/worker_nodes: 2/' "$test_dir/swarmed.yaml" >"$test_dir/larger.yaml"
expect 0 memories update "$id" "$test_dir/larger.yaml"
wait_until 120 all_well 4
members >"$test_dir/before"
swarm_services >"$test_dir/services"

# ---- Nor can anything be read back from the nodes ----

MEMORIES_STATE_DIR=$test_dir/barer
aws_steer faults '[{"action": "DescribeInstanceAttribute", "kind": "refuse", "count": 0}]'
expect 0 memories recover "$id" "$test_dir/swarmed.yaml"
contains "$err" "node/manager-2: is not in the configuration: memories update $id FILE would remove it"
aws_steer faults '[]'
lost

# ---- New certificates for all, of a new authority ----

# Those that the configuration on record does not name would be shut out.
expect 1 memories rotate "$id" --ca
contains "$err" "recover\` again, with MEMORIES_STATE_DIR set to an empty directory and a configuration file that lists all 4"
MEMORIES_STATE_DIR=$test_dir/barest
secrets=$MEMORIES_STATE_DIR/secrets/$id
cp "$test_dir/larger.yaml" "$test_dir/swarmed.yaml"
expect 0 memories recover "$id" "$test_dir/swarmed.yaml"
expect 0 memories rotate "$id" --ca
contains "$err" "the cluster pauses"
wait_until 60 all_well 4
equal "$(members)" "$(cat "$test_dir/before")"
equal "$(swarm_services)" "$(cat "$test_dir/services")"
notes_work recovered
unchanged
expect 0 memories scale "$id" --worker-nodes 1
wait_until 60 all_well 3
expect 0 memories delete "$id"
aws_is state '{}'
MEMORIES_STATE_DIR=$original
expect 0 memories delete "$id"
