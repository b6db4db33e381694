#!/bin/sh
# members.sh - members of a real etcd cluster come, go, and are replaced, and its data stays
. "${srcdir:-.}/tests/env.sh"

command -v etcd >/dev/null || skip "etcd is not installed"
command -v python3 >/dev/null || skip "python3 is not here to read the answers"

config() { printf 'topology: consensus\nprovider: local\nconfig: {isolation: process, node_specs: [%s]}\n' "$1"; }
field() { printf '%s' "$out" | python3 -c "import json, sys; print(json.load(sys.stdin)$1)"; }
names() { expect 0 memories status members --json; field '["members"]' | tr ',' '\n' | sed -n "s/.*'name': '\([^']*\)'.*/\1/p" | paste -sd' '; }
id_of() { expect 0 memories status members --json; printf '%s' "$out" | python3 -c "import json, sys
print(next(m['member_id'] for m in json.load(sys.stdin)['members'] if m['name'] == '$1'))"; }
key='{"key":"Y29sb3Vy","value":"Z3JlZW4="}'
ask() { # NODE PATH BODY
    expect 0 memories show members --json
    id=$(field '["id"]')
    address=$(field "['resources']" | python3 -c "import ast, sys
print(next(r['outputs']['address'] for r in ast.literal_eval(sys.stdin.read()) if r.get('node') == '$1'))")
    secrets=$MEMORIES_STATE_DIR/secrets/$id
    curl -sS --max-time 60 --cacert "$secrets/ca.crt" --cert "$secrets/client.crt" --key "$secrets/client.key" \
        --connect-to "$1:2379:$address:2379" "https://$1:2379$2" -d "$3"
}
is_gone() { ! pgrep -f "etcd --name .*$1" >/dev/null; }
# lose NODE - its machine ends, and its disk is gone
lose() {
    directory=$MEMORIES_STATE_DIR/local/$id/nodes/$1
    kill -9 "$(cut -d' ' -f1 "$directory/lock")"
    wait_until 20 is_gone "$directory"
    rm -rf "$directory"
}
# keep_key NODE COPY - what somebody could take from a node's disk
keep_key() { cp -r "$MEMORIES_STATE_DIR/local/$id/nodes/$1/config/tls" "$test_dir/$2"; }
# ports_open_to COPY - how many client and peer ports of the members answer whoever has this key
ports_open_to() {
    expect 0 memories status members --json
    for address in $(printf '%s' "$out" | grep -o '"address":"https://[0-9.]*' | sed 's,.*/,,'); do
        for port in 2379 2380; do
            curl -s --http1.1 -m 60 --cacert "$test_dir/$1/ca.crt" --cert "$test_dir/$1/node.crt" --key "$test_dir/$1/node.key" \
                "https://$address:$port/version" || : # a refusal has many codes
            echo
        done
    done | matching -c etcdserver
}

config '{id: node1}, {id: node2}, {id: node3}' >"$test_dir/config.yaml"
expect 0 memories deploy "$test_dir/config.yaml" --name members --json
id=$(field '["deployment_id"]')
equal "$(field '["topology"]')" "$(field '["type"]')"
expect 0 memories status members --json
equal "$(field '["leader_node"]')" "$(field '["leader"]')"
contains "$(ask node1 /v3/kv/put "$key")" revision

# two more come, one after the other
config '{id: node1}, {id: node2}, {id: node3}, {id: node4}, {id: node5}' >"$test_dir/config.yaml"
expect 0 memories update members "$test_dir/config.yaml"
equal "$(names)" "node1 node2 node3 node4 node5"
contains "$(ask node5 /v3/kv/range '{"key":"Y29sb3Vy"}')" Z3JlZW4=

# one is replaced while another one hangs
kill -STOP "$(pgrep -f "etcd --name node2 .*$test_dir")"
has_leader() { memories status members | finds "4 of 5 members are healthy"; }
wait_until 30 has_leader
expect 0 memories heal members --node node5 --timeout 4m
contains "$err" "restarting the unhealthy nodes: node2"

# two are lost at the same time
lose node1
lose node5
# The second one starts only after the first one has joined, which could else tell it the id of the lost member.
expect 0 memories heal members --timeout 4m --events
equal "$(printf '%s\n' "$err" | python3 -c 'import json, sys
for line in map(json.loads, sys.stdin):
    if (line["event"], line.get("operation")) in (("done", "create"), ("phase", "converge")):
        print(line.get("key") or "wait")' | uniq | paste -sd' ')" "node/node1 wait node/node5 wait"
equal "$(names)" "node1 node2 node3 node4 node5"

for node in node1 node2 node3 node4 node5; do keep_key $node first-$node; done
equal "$(ports_open_to first-node1)" 10

# two go, a founder among them; nothing of them is left
# cut off before that, the cluster stops with all its members, and starts with them to let the two go
config '{id: node2}, {id: node3}, {id: node4}' >"$test_dir/config.yaml"
expect 1 memories update members "$test_dir/config.yaml" --fault consensus:release:2:failed
expect 0 memories stop members
expect 0 memories start members
case $err in *"memories rotate"*) fail "a revoked key is said to be valid: $err" ;; esac
equal "$(ports_open_to first-node1) $(ports_open_to first-node5) $(ports_open_to first-node3)" "0 0 6"
equal "$(names)" "node2 node3 node4"
contains "$(ask node4 /v3/kv/range '{"key":"Y29sb3Vy"}')" Z3JlZW4=
if pgrep -f "$test_dir.*nodes/(node1|node5)(/|$)" >/dev/null; then fail "a removed node still runs"; fi

# one is replaced: another member under the same name, with the data of the others
# with another key; the old one is refused, by etcd's gRPC service too
before=$(id_of node3)
expect 0 memories show members --json
secrets=$MEMORIES_STATE_DIR/secrets/$(field '["id"]')
key_before=$(cat "$secrets/nodes/node3.key")
expect 0 memories heal members --node node3
different "$(id_of node3)" "$before" "node3 is the member that it was"
different "$(cat "$secrets/nodes/node3.key")" "$key_before" "node3 has its old key"
equal "$(cat "$MEMORIES_STATE_DIR/local/${secrets##*/}/nodes/node3/config/tls/node.key")" "$(cat "$secrets/nodes/node3.key")"
all=$(pgrep -f "etcd --name node. .*$test_dir")
expect 0 memories resume members
equal "$(pgrep -f "etcd --name node. .*$test_dir")" "$all"
keep_key node3 second-node3
equal "$(ports_open_to first-node3) $(ports_open_to second-node3)" "0 6"
if command -v etcdctl >/dev/null; then
    get_with() (
        eval "$(memories env members)"
        ETCDCTL_CERT=$test_dir/$1/node.crt ETCDCTL_KEY=$test_dir/$1/node.key etcdctl --command-timeout "$2" get colour
    )
    expect 0 get_with second-node3 60s
    expect 1 get_with first-node3 2s
else
    skip_part "etcdctl is not installed"
fi

# a plan says that the others restart when one goes, and nothing else is left to be done
expect 0 memories plan --deployment members "$test_dir/config.yaml" --detailed-exitcode
expect 0 memories plan --deployment members --set 'node_specs=[{id: node2}, {id: node4}]' --json
equal "$(field '["restarts"][0]["node"]') $(field '["restarts"][1]["node"]')" "node2 node4"
contains "$(ask node3 /v3/kv/range '{"key":"Y29sb3Vy"}')" Z3JlZW4=

# one whose machine is lost does not come back empty by itself, but by heal
lose node4
expect 1 memories start members
contains "$err" "memories heal"
# The other two are the majority: neither restarts for the revocation before the new one has joined.
others=$(pgrep -f "etcd --name node[23] .*$test_dir")
expect 1 memories heal members --fault consensus:converge:1:failed
expect 1 memories resume members --fault consensus:converge:1:failed
equal "$(pgrep -f "etcd --name node[23] .*$test_dir")" "$others"
# A start that is not to wait leaves the revocation to the background. The fault would end any wait of its own.
expect 0 memories start members --no-wait --fault consensus:converge:1:failed
expect 0 memories wait members --timeout 4m
equal "$(pgrep -f "etcd --name node[23] .*$test_dir" | matching -cxF "$others")" 0
expect 1 memories heal members --node node4 --fault consensus:converge:1:failed
# Killed while the first of them restarts, it goes on there.
first=$(pgrep -f "etcd --name node2 .*$test_dir")
memories --quiet resume members >"$test_dir/resumed" 2>&1 &
has_restarted() { pgrep -f "etcd --name node2 .*$test_dir" | finds -vx "$first"; }
wait_until 60 has_restarted
kill -9 $!
wait $! || true
expect 0 memories heal members
equal "$(names)" "node2 node3 node4"
contains "$(ask node4 /v3/kv/range '{"key":"Y29sb3Vy"}')" Z3JlZW4=
equal "$(ports_open_to first-node1) $(ports_open_to first-node4) $(ports_open_to first-node2)" "0 0 6"

# a majority is not given away
expect 0 memories show members --json
for node in node2 node3; do kill -9 "$(cut -d' ' -f1 "$MEMORIES_STATE_DIR/local/$(field '["id"]')/nodes/$node/lock")"; done
expect 1 memories heal members --node node2
contains "$err" "which is not a majority"
expect 0 memories heal members
equal "$(names)" "node2 node3 node4"
expect 0 memories delete members
