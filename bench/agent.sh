#!/bin/sh
# agent.sh - what the agent costs while nothing is wrong
#
#     bench/agent.sh [rest] [clouds] [month]
#
# rest    processor and memory for COUNT (100) deployments on `local`, by the real clock for SECONDS_MEASURED (180) after the first
#         visits: CLUSTERS (10) are clusters of three members, the others standalones with the default server
# clouds  what one look takes on each simulated cloud (CLOUDS), for a person's `status` and for the agent
# month   the agent's memory, threads, descriptors, zombies, files and store, over 30 days of a clock that is SPEED (8640) times as
#         fast: 9 standalone deployments and a cluster that is backed up each hour, and a node is killed on every fifth day
may_fail=yes
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
cloud_alone "$@"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/looks.sh"
set -e

# deploy_many NAME COUNT TOPOLOGY KEYS
deploy_many() {
    printf '{topology: %s, provider: local, config: {isolation: process, %s}}' "$3" "$4" >"$test_dir/$1.yaml"
    for number in $(seq "$2"); do expect 0 memories deploy "$test_dir/$1.yaml" --name "$1$number"; done
}
delete_many() { for number in $(seq "$2"); do expect 0 memories delete "$1$number"; done; }
three_members='consensus: {algorithm: raft, min_nodes: 3}'

# Of the agent: its processor time with that of its children, a line of its status, and what it has open.
cpu_ms() { awk -v hertz="$(getconf CLK_TCK)" '{ print ($14 + $15 + $16 + $17) * 1000 / hertz }' "/proc/$agent_pid/stat"; }
status_of() { awk -v key="$1:" '$1 == key { print $2 }' "/proc/$agent_pid/status"; }
megabytes() { status_of "$1" | awk '{ printf "%.1f", $1 * 1024 / 1e6 }'; }
descriptors() { find "/proc/$agent_pid/fd" -mindepth 1 2>/dev/null | wc -l; }

# ---- At rest ----

rest_row() { printf '%10s %8s %11s %11s %7s %11s %7s %11s\n' "$@"; }

# measure_rest STANDALONE CLUSTERS
measure_rest() {
    seconds=${SECONDS_MEASURED:-180}
    unset MEMORIES_AGENT_CLOCK
    agent_start
    sleep 20 # the first visits load libraries and open connections
    began_ms=$(cpu_ms)
    sleep "$seconds"
    share=$(awk -v ms="$(($(cpu_ms) - began_ms))" -v s="$seconds" 'BEGIN { printf "%.2f", ms / s / 10 }')
    rest_row "$1" "$2" "$share" "$(megabytes VmRSS)" "$(megabytes VmHWM)" "$(megabytes RssAnon)" "$(status_of Threads)" "$(descriptors)"
    agent_stop
}

rest() {
    count=${COUNT:-100} clusters=${CLUSTERS:-10}
    rest_row standalone clusters 'processor %' 'resident MB' 'peak MB' 'own heap MB' threads descriptors
    deploy_many web $((count - clusters)) standalone ''
    deploy_many cluster "$clusters" consensus "$three_members"
    measure_rest $((count - clusters)) "$clusters"
    delete_many cluster "$clusters"
    delete_many web $((count - clusters))
    echo "resident memory includes the pages of shared libraries"
}

# ---- On clouds ----

clouds_row() { printf '%-6s %-24s %5s %11s %6s %8s   %7s %5s %11s %6s %8s\n' "$@"; }

# There is no route to the nodes here, so the kernel counts each attempt to reach one.
node_requests() { awk '$1 == "Ip:" && !at { for (i = 2; i <= NF; i++) if ($i == "OutNoRoutes") at = i; next } $1 == "Ip:" { print $at }' /proc/net/snmp; }

# measure_looks TITLE TOPOLOGY KEYS
measure_looks() {
    looks_config looked "$2" "$3"
    expect 0 "$cloud_program" deploy --no-wait --name looked "$test_dir/looked.yaml"
    # No machine boots here. The record is made that of a deployment that has worked, or the agent would try to finish it.
    python3 -c 'import sqlite3, sys
with sqlite3.connect(sys.argv[1]) as store:
    store.execute("UPDATE deployments SET status = ?", ["running"])' "$MEMORIES_STATE_DIR/memories.db"
    looks_forget
    requests=$(node_requests)
    expect 0 memories status looked
    look=$(looks_calls)
    by_hand="$look $(looks_credentials) $(looks_logins) $(($(node_requests) - requests))"

    looks_forget
    requests=$(node_requests) began_ms=$(date +%s%3N)
    agent_clock 60
    agent_start
    wait_until 60 looks_reach $((10 * look))
    agent_stop
    # shellcheck disable=SC2086 # words on purpose
    clouds_row "$cloud_name" "$1" $by_hand $((($(date +%s%3N) - began_ms) / 1000 + 1)) "$(looks_calls)" "$(looks_credentials)" \
        "$(looks_logins)" $(($(node_requests) - requests))
    cloud_gone looked
}

clouds() {
    printf '%-31s %-35s %s\n' '' 'one memories status' 'the agent, in the minutes that have begun'
    clouds_row cloud deployment calls credentials logins 'to nodes' minutes calls credentials logins 'to nodes'
    for cloud in ${CLOUDS:-aws gcp azure}; do
        looks_start "$cloud"
        measure_looks '3 healthy members' fake 'fake_subnet: true, fake_nodes: 3'
        measure_looks '100 healthy members' fake 'fake_subnet: true, fake_nodes: 100'
        measure_looks standalone standalone 'workload: {command: [sleep, infinity]}'
        measure_looks 'cluster of 3, silent' consensus "$three_members"
        measure_looks 'swarm of 3 + 97, silent' swarmed 'swarm: {manager_nodes: 3, worker_nodes: 97}'
    done
    echo "healthy members: of a topology that asks them nothing; silent: no node answers; credentials: runs of the vendor's tool"
}

# ---- A month ----

month_row() { printf '%3s %11s %11s %7s %11s %7s %5s %7s %8s %6s %6s\n' "$@"; }

zombies() { ps --ppid "$agent_pid" -o stat= | grep -c Z || :; }
kilobytes() { echo $(($(stat -c %s "$1") / 1000)); }

kill_node() {
    id=$(memories list --json --name "$1" | grep -o '"id":"[^"]*"' | cut -d '"' -f 4)
    kill -KILL "$(pgrep -f "^[^ ]*memories-node .*$MEMORIES_STATE_DIR/local/$id/nodes/node1")"
}

month() {
    speed=${SPEED:-8640}
    mkdir "$test_dir/backups"
    deploy_many web 9 standalone ''
    deploy_many cluster 1 consensus "$three_members, backup: {every: 1h, keep: 24, to: $test_dir/backups}"
    agent_clock "$speed"
    agent_start
    month_row day 'resident MB' 'own heap MB' threads descriptors zombies files backups 'store kB' 'log kB' events
    for day in $(seq 30); do
        sleep "$(awk -v speed="$speed" 'BEGIN { print 86400 / speed }')"
        [ $((day % 5)) != 2 ] || kill_node web$((day / 5 + 1))
        [ "$day" = 1 ] || [ $((day % 5)) = 0 ] || continue
        month_row "$day" "$(megabytes VmRSS)" "$(megabytes RssAnon)" "$(status_of Threads)" "$(descriptors)" "$(zombies)" \
            "$(find "$MEMORIES_STATE_DIR" -name local -prune -o -type f -print 2>/dev/null | wc -l)" \
            "$(find "$test_dir/backups" -type f | wc -l)" "$(kilobytes "$MEMORIES_STATE_DIR/memories.db")" \
            "$(kilobytes "$MEMORIES_STATE_DIR/memories.db-wal")" "$(memories events cluster1 | wc -l)"
    done
    agent_stop
    delete_many cluster 1
    delete_many web 9
    echo "files: of the state directory, without the nodes'; log: SQLite's; events: of the cluster. A backup may be under way"
}

[ $# -gt 0 ] || set -- rest clouds month
for part; do
    case $part in
    rest) rest ;;
    clouds) clouds ;;
    month) month ;;
    *) fail "\"$part\" is not rest, clouds or month" ;;
    esac
    echo
done
