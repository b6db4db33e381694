# shellcheck shell=sh disable=SC2154 # what tests/env.sh, cloud.sh and the test that sources this define
# cloud_life.sh - the parts of a deployment's life that are the same on simulated clouds whose machines run; sourced
#
# Each part leaves its deployment there, so that the test can look at it in its cloud's own words.

# nothing_to_do NAME FILE
nothing_to_do() {
    expect 0 memories plan --deployment "$1" "$2"
    contains "$out" "0 operations"
}

# ---- The deployment "words" is changed in place: what it runs, its size, what is let in ----

said() { [ "$(cat "$MEMORIES_TEST_MACHINES"/*/data/words 2>/dev/null)" = "$1" ]; }

# changes_in_place SIZE SAME: SIZE is the line for another size; what cloud_ask says of SAME has to stay
changes_in_place() {
    cat >"$test_dir/words.yaml" <<END_OF_CONFIG
topology: standalone
provider: $cloud_name
config:
  region: $cloud_region
  network: {security: {rules: [{name: web, protocol: tcp, ports: ["80"], source_ranges: [0.0.0.0/0]}]}}
  workload: {command: [sh, -c, "echo \$WORD >>%d/words; exec sleep infinity"], environment: {WORD: one}}
END_OF_CONFIG
    expect 0 memories deploy --name words "$test_dir/words.yaml"
    wait_until 60 said one
    # Nobody has asked whether it works: it might lose what it has not taken yet.
    cloud_shows WORD=one || fail "its secrets are gone"
    was=$(cloud_ask "$2")
    sed 's/WORD: one/WORD: two/; s/"80"/"80", "443"/; s/^  region:/  '"$1"'\n&/' "$test_dir/words.yaml" >"$test_dir/other.yaml"
    expect 0 memories update words "$test_dir/other.yaml"
    wait_until 60 said "one
two"
    cloud_is "$2" "$was"
    nothing_to_do words "$test_dir/other.yaml"
}

# ---- What the node of "served" has been given is nobody else's business once the node has it ----

# hiding_is_refused ACTION: the cloud refuses the call that takes the secrets out of what it shows, and that is told
hiding_is_refused() {
    cat >"$test_dir/served.yaml" <<END_OF_CONFIG
topology: standalone
provider: $cloud_name
config:
  region: $cloud_region
  workload: {command: [python3, -m, http.server, "8000"], environment: {PASSWORD: one}, ports: [8000], health: {path: /}}
END_OF_CONFIG
    expect 0 "$cloud_program" deploy --no-wait --name served "$test_dir/served.yaml"
    cloud_shows PASSWORD=one || fail "a node that may not have booted might lose its secrets"
    cloud_steer faults '[{"action": "'"$1"'", "kind": "refuse", "count": 0}]'
    expect 0 memories resume served
    contains "$err" "node/node1: anyone who may view machines on $cloud_name can still read the nodes' keys and passwords"
    contains "$err" "try again with: memories resume standalone-"
}

# The next command that finds the deployment working hides them, once; so does an update with the new ones.
secrets_get_hidden() {
    cloud_steer faults '[]'
    expect 0 memories resume served
    cloud_hides PASSWORD=one
    cloud_forget
    expect 0 memories resume served
    cloud_is '[one for one in calls if not one.endswith(("List", ".list", ".listAll", ".get"))]' '[]'
    expect 0 memories stop served
    expect 0 memories start served
    nothing_to_do served "$test_dir/served.yaml"
    sed 's/PASSWORD: one/PASSWORD: two/' "$test_dir/served.yaml" >"$test_dir/other.yaml"
    expect 0 memories update served "$test_dir/other.yaml" --set update.watch_s=2
    contains "$err" "monitoring the new version for 2 s" # by its health check: nobody can log in
    cloud_hides PASSWORD=one PASSWORD=two
}

# ---- The members of "group" find each other, and keep what they have through stop and start ----

# is_healthy: all $group_size members are; sets $committed
is_healthy() {
    await_healthy "$group_size" group --json
    committed=$(printf '%s' "$out" | python3 -c 'import json, sys; print(json.load(sys.stdin)["committed_index"])')
}

# group_forms_and_stops MEMBERS
group_forms_and_stops() {
    group_size=$1
    printf '{topology: consensus, provider: %s, config: {region: %s, consensus: {algorithm: raft, min_nodes: %s}}}' \
        "$cloud_name" "$cloud_region" "$1" >"$test_dir/group.yaml"
    expect 0 memories deploy --name group "$test_dir/group.yaml"
    cloud_hides 'PRIVATE KEY'
    cloud_shows 'BEGIN CERTIFICATE' || fail "certificates can't be found by recover"
    is_healthy
    expect 0 memories stop group
}

group_comes_back() {
    before=$committed
    expect 0 memories start group
    is_healthy
    [ "$committed" -gt "$before" ] || fail "committed: $before before, $committed after"
}
