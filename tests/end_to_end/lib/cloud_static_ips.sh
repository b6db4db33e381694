# shellcheck shell=sh disable=SC2154 # what tests/env.sh, cloud.sh and the test that sources this define
# cloud_static_ips.sh - network.static_ips on a simulated cloud: etcd's own client finds all members at addresses that stay; sourced
#
# The test calls need_etcd and cloud_machines, starts its simulator, and defines in that cloud's words:
#
#     $reserved_addresses        for cloud_ask: a list of the addresses that the account has reserved
#     $machine_ids               for cloud_ask: a list that tells the machines from all that replace them
#     release_by_hand ADDRESS    somebody takes the address from its machine, and gives it back to the cloud
#
# Then it calls static_cluster_lives, or static_deploy and some of the steps.

need_etcd() {
    for program in etcd etcdctl; do command -v $program >/dev/null || skip "$program is not installed"; done
}

say() { echo "$(($(date +%s) - began)) s: $*"; }
reserved() { cloud_ask "' '.join(sorted($reserved_addresses))"; }
machines() { cloud_ask "sorted($machine_ids)"; }
pick() { python3 -c 'import json, sys; d = json.load(sys.stdin); print('"$1"')'; }

# address_of NODE
address_of() {
    memories show "$id" --json | pick 'next(one["outputs"]["public_ip"] for one in d["resources"] if one.get("node") == "'"$1"'")'
}

# client ARGUMENT…: etcdctl, in a shell that has nothing but what `memories env` prints
client() { (eval "$(memories env "$id")" && exec etcdctl "$@"); }

# A member tells the others of a new address a moment after its start.
advertises_reserved() {
    client endpoint status --cluster --write-out json >"$test_dir/found" &&
        [ "$(pick '" ".join(sorted(one["Endpoint"].split("/")[2].split(":")[0] for one in d))' <"$test_dir/found")" = "$(reserved)" ]
}

# all_found MEMBERS: each member answers at a reserved address, no other address is paid for, and the data are there
all_found() {
    cloud_is "len($reserved_addresses)" "$1"
    expect 0 memories env "$id"
    equal "$err" ""
    wait_until 4 advertises_reserved
    equal "$(client get colour --print-value-only)" green
}

# static_deploy MEMBERS: sets $id
static_deploy() {
    began=$(date +%s)
    cat >"$test_dir/static.yaml" <<END
topology: consensus
provider: $cloud_name
config:
  region: $cloud_region
  consensus: {algorithm: raft, min_nodes: 1}
  node_specs: [$(seq -s ', ' -f '{id: node%g}' "$1")]
  network: {static_ips: true}
END
    expect 0 memories deploy --json "$test_dir/static.yaml"
    id=$(printf '%s' "$out" | pick 'd["deployment_id"]')
    expect 0 client put colour green
    all_found "$1"
    say "deployed at $(reserved)"
}

# keeps_addresses COMMAND…: of memories
keeps_addresses() {
    before=$(reserved)
    expect 0 memories "$@"
    equal "$(reserved)" "$before"
    say "$*"
}

# keeps_machines COMMAND…: of memories
keeps_machines() {
    before=$(machines)
    expect 0 memories "$@"
    equal "$(machines)" "$before"
    say "$*"
}

# The steps from here on begin and end with the members node1 to node3.

static_stop_and_start() {
    keeps_addresses stop "$id"
    keeps_addresses start "$id"
    all_found 3
}

static_update() {
    keeps_addresses update "$id" --set logging.level=warning
    all_found 3
}

static_heal() {
    former_address=$(address_of node2) former_machines=$(machines)
    keeps_addresses heal "$id" --node node2
    different "$(machines)" "$former_machines" "node2 has the same machine"
    equal "$(address_of node2)" "$former_address"
    all_found 3
}

static_remove_and_add() {
    staying="$(address_of node1) $(address_of node2)"
    expect 0 memories update "$id" --set 'node_specs=[{id: node1}, {id: node2}]'
    all_found 2
    expect 0 memories update "$id" --set 'node_specs=[{id: node1}, {id: node2}, {id: node3}]'
    all_found 3
    equal "$(address_of node1) $(address_of node2)" "$staying"
    say "node3 has left and joined"
}

# The member gets another address, and a certificate for it.
static_released_by_hand() {
    release_by_hand "$(address_of node3)"
    keeps_machines update "$id"
    all_found 3
}

static_off_and_on() {
    keeps_machines update "$id" --set network.static_ips=false
    equal "$(reserved)" ""
    expect 0 memories env "$id"
    contains "$err" "memories update $id --set network.static_ips=true"
    keeps_machines update "$id" --set network.static_ips=true
    all_found 3
}

# Only for a deployment that is as its file says.
static_recover() {
    rm -f "$MEMORIES_STATE_DIR"/memories.db*
    keeps_addresses recover "$id" "$test_dir/static.yaml"
    case $err in *"differs from the configuration"* | *"no longer to"*) fail "it differs: $err" ;; esac
    keeps_addresses update "$id"
    expect 0 memories plan --deployment "$id" "$test_dir/static.yaml"
    contains "$out" ": 0 operations"
    all_found 3
}

static_delete() {
    expect 0 memories delete "$id"
    cloud_is state '{}'
    say "deleted"
}

static_cluster_lives() {
    static_deploy 3
    static_recover
    static_stop_and_start
    static_update
    static_released_by_hand
    static_off_and_on
    static_heal
    static_remove_and_add
    static_delete
}
