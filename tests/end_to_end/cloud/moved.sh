#!/bin/sh
# moved.sh - a cluster on a cloud lets in the machine that deployed it, and nobody else: from another address an update
# comes first, then all works as before
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"

command -v etcd >/dev/null || skip "etcd is not installed"
aws_machines
start_aws

# move ADDRESS: this machine has another one from now on
move() {
    ip address replace "$1/32" dev lo
    ip route replace 198.51.100.0/24 dev lo src "$1"
    cloud_seen_as "$1"
}
cat >"$test_dir/consensus.yaml" <<'END'
{topology: consensus, provider: aws, config: {region: us-west-2, consensus: {algorithm: raft, min_nodes: 3},
    hardware: {storage: {keep_data: false}}}}
END
healthy() { memories status "$id" --json 2>/dev/null | finds "$1 of 3 members are healthy"; }
recovered() {
    rm -f "$MEMORIES_STATE_DIR"/memories.db*
    expect 0 memories recover "$id" "$test_dir/consensus.yaml"
}

move 203.0.113.1

# Who shuts himself out is told why nothing came of it.
expect 1 memories deploy --timeout 40 "$test_dir/consensus.yaml" --set 'config.network.operators=[203.0.113.9/32]'
contains "$err" "the firewall allows access from 203.0.113.9/32 only (add this machine's IP address to \`network.operators\`)"
echo "$err" | finds "console of .*: .*memories: "
cloud_is state '{}'

expect 0 memories deploy --json "$test_dir/consensus.yaml"
id=$(printf '%s' "$out" | python3 -c 'import json, sys; print(json.load(sys.stdin)["deployment_id"])')
healthy 3 || fail "$(memories status "$id")"

# Without its record it is found as it is.
recovered
case $err in *"differs from the configuration"* | *"no longer to"*) fail "it differs: $err" ;; esac
expect 0 memories update "$id"
expect 0 memories plan --deployment "$id" "$test_dir/consensus.yaml"
contains "$out" ": 0 operations"

move 203.0.113.2
expect 0 memories status "$id" --json
contains "$out" "0 of 3 members"
contains "$out" "the firewall allows access from 203.0.113.1/32 only (run \`memories update $id\` to allow access from this machine)"
recovered
contains "$err" "firewall/rules: rules differs from the configuration: memories update $id FILE would change it"
expect 0 memories status "$id" --json
contains "$out" "the firewall allows access from its previous operators only"

# A member is lost while the machine moves on. The others are to let it go, and have to be reached for that.
expect 0 memories update "$id"
move 203.0.113.3
lost=$(cloud_ask 'state["instance"][0]["id"]')
cloud_steer terminate "[\"$lost\"]"
memories heal "$id" >"$test_dir/said" 2>&1 && fail "healed without asking the others"
contains "$(cat "$test_dir/said")" "run \`memories update $id\` to allow access from this machine"
memories update "$id" >"$test_dir/said" 2>&1 || contains "$(cat "$test_dir/said")" "memories heal"
wait_until 60 healthy 2
expect 0 memories heal "$id"
wait_until 60 healthy 3
cloud_is '{rule[3] for rule in state["securityGroup"][0]["rules"]} - {"10.0.0.0/16"}' "{'203.0.113.3/32'}"
expect 0 memories delete "$id"
cloud_is state '{}'

echo "a start that can't reach a site's health check names the firewall, and its advice works"
cat >"$test_dir/site.yaml" <<'END'
{topology: standalone, provider: aws, config: {region: us-west-2, hardware: {storage: {keep_data: false}},
    workload: {command: [python3, -m, http.server, "8080"], ports: [8080], health: {path: /}},
    network: {sites: [{names: [shop.test], certificate: "secret:site"}]}, update: {watch_s: 0}}}
END
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop.test -addext subjectAltName=DNS:shop.test \
    -keyout - -out - >"$test_dir/site.pem" 2>/dev/null
expect 0 memories deploy "$test_dir/site.yaml" --name site --secret site="$test_dir/site.pem" --timeout 40
expect 0 memories stop site
move 203.0.113.4
expect 1 memories start site --timeout 15
contains "$err" "the firewall allows access to non-public ports from 203.0.113.3/32 only (run \`memories update"
expect 0 memories update site
expect 0 memories status site --exit-code
expect 0 memories delete site
cloud_is state '{}'
