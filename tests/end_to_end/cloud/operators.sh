#!/bin/sh
# operators.sh - the ports by which memories manages a cloud's nodes are open to whom they should be, and to nobody else
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"

cloud_alone
program=$builddir/tests/end_to_end/memories-crash

# sources PORT: who reaches it from outside of the network, by the resources in $out
sources() {
    printf '%s' "$out" | python3 -c 'import json, sys
port, found = sys.argv[1], set()
for resource in json.load(sys.stdin):
    inputs = resource["inputs"]
    if resource["type"] == "aws.security_group_rules":
        found |= {rule["source"] for rule in inputs["rules"] if str(rule.get("from")) == port}
    if resource["type"] == "gcp.firewall" and any(port in one.get("ports", ()) for one in inputs["allowed"]):
        found |= set(inputs["sources"])
    if resource["type"] == "azure.security_group":
        for rule in inputs["rules"]:
            if port in rule["properties"].get("destinationPortRanges", ()):
                found |= set(rule["properties"]["sourceAddressPrefixes"])
print(*sorted(found - {"10.0.0.0/16"}))' "$1"
}

# config TOPOLOGY KEYS
config() {
    case $1 in swarmed) own="swarm: {manager_nodes: 1, worker_nodes: 1, min_nodes: 1, max_nodes: 4}" ;; *) own="consensus: {algorithm: raft, min_nodes: 3}" ;; esac
    printf '{topology: %s, provider: %s, config: {region: %s, login_key: %s, %s, network: {cidr: %s, %s}}}' \
        "$1" "$cloud_name" "$cloud_region" "${has_key:-false}" "$own" "${cidr:-10.0.0.0/16}" "$2" >"$test_dir/$1.yaml"
}

# open_to SOURCES TOPOLOGY PORT [KEYS]: by a plan, whose notes are in $err
open_to() {
    config "$2" "${4:-}"
    expect 0 memories plan --resources "$test_dir/$2.yaml"
    equal "$cloud_name $2: $(sources "$3")" "$cloud_name $2: $1"
    expect 0 memories plan "$test_dir/$2.yaml"
}

private_ranges="10.0.0.0/8 100.64.0.0/10 172.16.0.0/12 192.168.0.0/16"

for start in start_aws start_gcp start_azure; do
    $start
    unset MEMORIES_ADDRESS_URL

    # An emulator is spoken with: nobody is asked, and what is open to everybody is named.
    open_to 0.0.0.0/0 swarmed 2376
    contains "$err" "open to the whole internet: tcp 2376 (memories-engines)"
    case $err in *"public address"*) fail "somebody was asked: $err" ;; esac

    cloud_seen_as "198.51.100.7
"
    MEMORIES_ADDRESS_URL=http://127.0.0.1:$(cat "$test_dir/address.port")
    export MEMORIES_ADDRESS_URL
    open_to 198.51.100.7/32 swarmed 2376
    contains "$err" "from outside the network, only 198.51.100.7 can reach: tcp 2376 (memories-engines)"
    case $err in *"open to the whole internet: tcp 2376"*) fail "it is not open to everybody: $err" ;; esac
    open_to 198.51.100.7/32 consensus 2379
    case $err in *"open to the whole internet"*) fail "nothing is open to everybody: $err" ;; esac

    # Port 22 is one of them where there is a login key.
    has_key=true
    open_to 198.51.100.7/32 consensus 22
    open_to "$private_ranges" swarmed 22 "public_ip: false"
    has_key=false

    # The configuration comes first, and a rule for the port before that.
    open_to "192.0.2.0/24 203.0.113.7/32" swarmed 2376 "operators: [203.0.113.7/32, 192.0.2.0/24, 203.0.113.7/32]"
    open_to 203.0.113.9/32 swarmed 2376 "operators: [203.0.113.7/32],
        security: {rules: [{name: memories-engines, protocol: tcp, ports: ['2376'], source_ranges: [203.0.113.9/32]}]}"
    contains "$err" "network.operators has no effect"
    # Another rule may have the name of ours.
    open_to 198.51.100.7/32 swarmed 2376 "security: {rules: [{name: memories-engines, protocol: tcp, ports: ['22'], source_ranges: [0.0.0.0/0]}]}"
    contains "$err" "open to the whole internet: tcp 22 (memories-engines)"

    # Nodes without public addresses are reached at private ones.
    open_to "$private_ranges" consensus 2379 "public_ip: false"
    cidr=198.18.0.0/16
    open_to "$private_ranges 198.18.0.0/16" swarmed 2376 "public_ip: false"
    cidr=

    # What is not one public address is none.
    for answer in "" "198.51.100.7 0.0.0.0/0" "10.1.2.3" "0.0.0.0" "198.51.100.7/0" "<html>198.51.100.7</html>" "2001:db8::7" "198.51.100.777"; do
        cloud_seen_as "$answer"
        open_to 0.0.0.0/0 swarmed 2376
        contains "$err" "warning: firewall: can't get this machine's public address from $MEMORIES_ADDRESS_URL"
        contains "$err" "note: config.swarm.encrypted: traffic between services on different nodes is not encrypted"
        contains "$err" "open to the whole internet: tcp 2376 (memories-engines)"
    done

    # Only an update lets in another address; without an answer those stay who were let in.
    cloud_seen_as 198.51.100.7
    config swarmed ""
    expect 0 "$program" deploy --no-wait --name swarm "$test_dir/swarmed.yaml"
    cloud_seen_as ""
    expect 0 memories plan --resources --deployment swarm "$test_dir/swarmed.yaml"
    equal "$(sources 2376)" 198.51.100.7/32
    expect 0 memories plan --deployment swarm "$test_dir/swarmed.yaml"
    contains "$out" ": 0 operations"
    contains "$err" "the previously allowed addresses keep their access"
    config swarmed "operators: ['2001:db8::/32', 203.0.113.7/32]"
    expect 0 memories plan --deployment swarm "$test_dir/swarmed.yaml"
    contains "$err" "open to 2001:db8::/32, 203.0.113.7 from now on"
    config swarmed ""
    cloud_seen_as 198.51.100.8
    expect 0 memories plan --deployment swarm "$test_dir/swarmed.yaml"
    contains "$out" ": 1 operation"
    contains "$err" \
        "tcp 2376 (memories-engines): access is open to 198.51.100.8 from now on, and no longer to 198.51.100.7"
    expect 0 "$program" update --no-wait swarm
    contains "$err" "no longer to 198.51.100.7"
    expect 0 memories plan --deployment swarm "$test_dir/swarmed.yaml"
    contains "$out" ": 0 operations"
    # The engines of these machines never answer, so that the new worker is not waited for to the end.
    cloud_seen_as 198.51.100.9
    expect_timeout "did not become healthy within" "$program" scale swarm --worker-nodes 2
    expect 0 memories export swarm
    contains "$out" "worker_nodes: 2"
    cloud_is '"198.51.100.8/32" in json.dumps(state), "198.51.100.9/32" in json.dumps(state)' "(True, False)"
    expect 0 "$program" delete swarm
    cloud_is state '{}'

    # What has been open to everybody is so until the next update.
    MEMORIES_ADDRESS_URL=
    expect 0 "$program" deploy --no-wait --name swarm "$test_dir/swarmed.yaml"
    MEMORIES_ADDRESS_URL=http://127.0.0.1:$(cat "$test_dir/address.port")
    expect 0 memories plan --deployment swarm "$test_dir/swarmed.yaml"
    contains "$err" "open to 198.51.100.9 from now on, and no longer to everybody"
    expect 0 "$program" delete swarm

    # An update that is refused, as nobody can ask the manager whether the worker may go, has let in this machine and changed
    # nothing else: the port that it closes is open as before, also where it shares its sources with those who managed the nodes.
    cloud_seen_as 198.51.100.7
    config swarmed "security: {rules: [{name: web, protocol: tcp, ports: ['8443'], source_ranges: [0.0.0.0/0]},
        {name: shell, protocol: tcp, ports: ['8022'], source_ranges: [198.51.100.7/32]}]}"
    sed -i 's/worker_nodes: 1/worker_nodes: 2/' "$test_dir/swarmed.yaml"
    expect 0 "$program" deploy --no-wait --name swarm "$test_dir/swarmed.yaml"
    cloud_seen_as 198.51.100.8
    config swarmed ""
    for _ in first second; do
        expect 1 "$program" update --no-wait swarm "$test_dir/swarmed.yaml"
        contains "$err" "no node can be removed from the swarm"
        cloud_is '[text in json.dumps(state) for text in ("8443", "8022", "198.51.100.7/32", "198.51.100.8/32")]' "[True, True, True, True]"
    done
    expect 0 "$program" delete swarm
    cloud_is state '{}'
done

# Any network could answer in its place without TLS.
MEMORIES_ADDRESS_URL=http://0.0.0.0:$(cat "$test_dir/address.port")
expect 3 memories plan "$test_dir/swarmed.yaml"
contains "$err" "\"$MEMORIES_ADDRESS_URL\" is not a valid https URL for the service that reports"
