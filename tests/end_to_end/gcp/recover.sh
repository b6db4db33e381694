#!/bin/sh
# recover.sh - deployments whose record is lost: found at Google by their marks, put on record again, and managed on
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/cloud_recover.sh"

cloud_machines
start_gcp

changes='[call for call in calls if not call.endswith((".get", "List", ".list", "FromFamily", "getIamPolicy"))]'

# ---- One node, with everything that Google can watch of it ----

cat >"$test_dir/watched.yaml" <<'END_OF_CONFIG'
topology: standalone
provider: gcp
config:
  region: us-west1
  workload: {command: [sleep, infinity]}
  network: {security: {rules: [{name: web, protocol: tcp, ports: ["80", "8000-8010"], source_ranges: [0.0.0.0/0]}]}}
  monitoring: {metrics: [cpu_utilization, memory_usage], alerts: [{type: cpu, threshold: 80, duration: 300, notify: [ops@example.com]}]}
  logging: {cloud_logging: {enabled: true}, retention_days: 30}
END_OF_CONFIG
expect 0 memories deploy "$test_dir/watched.yaml"
id=$(identity)
before=$(cloud_ask state)

forget_everything
expect 4 memories show "$id"
expect 0 memories recover --provider gcp
contains "$out" "$id"
contains "$out" "node1 ready"
expect 0 memories recover "$id" "$test_dir/watched.yaml"
equal "$out" "Recovered deployment $id: running"
nothing_differs
cloud_is state "$before"
unchanged "$id" "$test_dir/watched.yaml"

expect 0 memories stop "$id"
recover_from "$test_dir/watched.yaml"
equal "$out" "Recovered deployment $id: stopped"
expect 0 memories start "$id"
expect 0 memories status "$id"

# What is not as the configuration says is told, and shows in the plan.
differences_are_told "firewall/web: "
differences_are_mended
gone "$id"

# ---- Cut off while it was made: what is there goes on record, and the rest is made ----

cloud_config plain ''
cloud_steer faults '[{"action": "subnetworks.insert", "kind": "refuse", "count": 0}]'
expect 1 "$cloud_program" deploy --no-wait --keep-on-failure "$test_dir/plain.yaml"
cloud_steer faults '[]'
cloud_is 'sorted(state)' "['disks', 'firewalls', 'networks']"
id=$(last)
recover_from "$test_dir/plain.yaml"
contains "$err" "node/node1: does not exist: memories resume $id creates it"
expect 0 "$cloud_program" resume "$id" --no-wait
cloud_is 'sorted((kind, len(things)) for kind, things in state.items())' "[('disks', 2), ('firewalls', 1), ('instances', 1), ('networks', 1), ('subnetworks', 1)]"
unchanged "$id" "$test_dir/plain.yaml"
gone "$id"

# ---- A cluster: no key can be read from outside, neither its members' nor its authority's ----

healthy() { memories status "$id" --json 2>/dev/null | finds "$1 of $1 members are healthy"; }
# ask PATH DOCUMENT - asks node2 as the deployment's client
ask() {
    secrets=$MEMORIES_STATE_DIR/secrets/$id
    address=$(memories status "$id" --json | python3 -c 'import json, sys
print(next(m["address"].removeprefix("https://") for m in json.load(sys.stdin)["members"] if m["name"] == "node2"))')
    curl -sS --max-time 60 --cacert "$secrets/ca.crt" --cert "$secrets/client.crt" --key "$secrets/client.key" \
        --connect-to "node2:${address##*:}:$address" "https://node2:${address##*:}$1" -d "$2"
}

if command -v etcd >/dev/null && command -v curl >/dev/null; then
    printf '{topology: consensus, provider: gcp, config: {region: us-west1, login_key: false, consensus: {algorithm: raft, min_nodes: 3}}}' >"$test_dir/group.yaml"
    expect 0 memories deploy "$test_dir/group.yaml"
    id=$(identity)
    contains "$(ask /v3/kv/put '{"key":"Y29sb3Vy","value":"Z3JlZW4="}')" revision
    instances='sorted((one["name"], one["id"]) for one in state["instances"])'
    was=$(cloud_ask "$instances")
    recover_from "$test_dir/group.yaml"
    contains "$err" "certificates: are lost"
    contains "$err" "with downtime: memories rotate $id --ca"
    expect 1 memories status "$id"
    expect 0 memories plan --deployment "$id" "$test_dir/group.yaml"
    contains "$out" "Plan for $id: 0 operations"

    # Another authority takes the lost one's place, although the work is killed when the first member is off.
    expect 1 memories rotate "$id"
    contains "$err" "memories rotate $id --ca"
    cloud_forget
    without_watchdog
    memories rotate "$id" --ca >"$test_dir/rotating" 2>&1 &
    rotating=$!
    has_begun() { [ "$(cloud_ask '"instances.stop" in calls')" = True ]; }
    wait_until 60 has_begun
    kill -9 "$rotating"
    wait "$rotating" || true
    contains "$(cat "$test_dir/rotating")" "the cluster pauses"
    expect 0 memories list
    contains "$out" interrupted
    expect 0 memories resume "$id"
    healthy 3 || fail "$(memories status "$id")"
    contains "$(ask /v3/kv/range '{"key":"Y29sb3Vy"}')" '"value":"Z3JlZW4="'
    cloud_is "$instances" "$was"
    equal "$(ls "$MEMORIES_STATE_DIR/secrets/$id" | paste -s -d ' ')" "ca.crt ca.key client.crt client.key groups nodes"
    unchanged "$id" "$test_dir/group.yaml"
    original=$MEMORIES_STATE_DIR

    # Found again, the members have what the configuration says, although not their first certificates.
    recover_from "$test_dir/group.yaml"
    case $err in *"differs from the configuration"*) fail "differs: $err" ;; esac
    expect 0 memories plan --deployment "$id" "$test_dir/group.yaml"
    contains "$out" "Plan for $id: 0 operations"

    # With the new authority's key members can come.
    cp "$original/secrets/$id/ca.key" "$MEMORIES_STATE_DIR/secrets/$id/ca.key"
    expect 0 memories update "$id" "$test_dir/group.yaml" --set config.consensus.min_nodes=4
    healthy 4 || fail "$(memories status "$id")"
    gone "$id"
else
    skip_part "etcd or curl is not installed"
fi
equal "$(cat "$test_dir/gcp.log")" ""
