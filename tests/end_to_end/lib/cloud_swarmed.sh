# shellcheck shell=sh disable=SC2154 # what tests/env.sh, cloud.sh and the test that sources this define
# cloud_swarmed.sh - a swarm of 3 managers and 2 workers on a simulated cloud: its services answer, it grows, and comes back
# from being switched off; sourced, after the test has deployed it as "swarm" and set $id

say() { echo "$(($(date +%s) - began)) s: $*"; }
all_well() { holds 'd["status"] == "running" and d["message"].startswith("'"$1 of $1"'")' status && all_run; }

# The services' image has come over the engines' API; their ports are reached at the nodes' public addresses, as far as the
# cloud's rules let them, and the gateway's certificate has these addresses. $1: a note to write there
reached() {
    api=$(addresses memories-api)
    case $api in 198.51.100.*) ;; *) fail "not at public addresses: $api" ;; esac
    # shellcheck disable=SC2086 # a list
    answers $api || fail "one of $api does not answer: $(cat "$test_dir/curl")"
    notes_work "$1"
}

# scaled WORKERS: the swarm knows these and no others, and the account pays for no others ($machines: the cloud's word for them)
scaled() {
    expect 0 memories scale swarm --worker-nodes "$1"
    wait_until 60 all_well $((3 + $1))
    equal "$(pick 'sum(n["Spec"]["Role"] == "worker" for n in d)' "$(engine manager-1 /nodes)")" "$1"
    cloud_is "len(state['$machines'])" $((3 + $1))
    say "$1 workers"
}

# swarm_lives STEP…: from its formation to its end. Each of the steps "scales" and "restarts" is taken on two clouds, and in an
# exhaustive run on all.
swarm_lives() {
    if is_exhaustive; then set -- scales restarts loses; fi
    wait_until 60 all_well 5
    equal "$(pick 'd["leader"]' "$(status)")" manager-1
    equal "$(pick 'sorted(n["Description"]["Hostname"] for n in d if n["Spec"]["Role"] == "worker")' "$(engine manager-1 /nodes)")" \
        "['worker-1', 'worker-2']"
    reached deployed
    equal "$(curl -sS --max-time 20 -o /dev/null -w '%{http_code}' -H "Authorization: Bearer $server_token" \
        "http://${server_url#https://}/v1/memories/deployed")" 403 # no token is taken in the clear
    # The cloud collects no logs, and nobody can log in. The containers' output comes from the engines.
    expect 0 memories logs swarm
    contains "$out" "==> memories-api.1 <=="
    contains "$err" "the nodes' own logs are omitted"
    members >"$test_dir/before"
    for step; do "swarm_$step"; done
    expect 0 memories delete swarm
    cloud_is state '{}'
}

swarm_scales() {
    scaled 3
    scaled 2
    equal "$(members)" "$(cat "$test_dir/before")"
}

# The worker that has the notes loses its machine, and so does a manager. Their successors have the disks, the worker's at
# another private address.
swarm_loses() {
    cloud_lose worker-1 manager-2
    expect 0 memories heal swarm
    contains "$out" ": running"
    wait_until 60 all_well 5
    reached healed
    replicas_answer /v1/memories/deployed 200
    say "healed"
}

# Switched off and on: the same swarm, at other public addresses.
swarm_restarts() {
    expect 0 memories stop swarm
    holds 'd["status"] == "stopped"' status || fail "not stopped: $(status)"
    say "stopped"
    expect 0 memories start swarm
    contains "$out" ": running"
    wait_until 60 all_well 5
    equal "$(members)" "$(cat "$test_dir/before")"
    reached started
    replicas_answer /v1/memories/deployed 200
    say "started"
}
