#!/bin/sh
# clouds.sh - deployments on simulated clouds whose calls take 100 ms each: how many calls, and how long against the critical path
#
# The critical path is what nobody could do faster with these calls: one round of look-ups, then each call that has to wait for the
# answer of another, down to the first look at the instances. A cloud that goes on with a change after its answer is asked once when it
# has ended. What runs on the nodes is not waited for. The simulators answer each call LATENCY ms late, and share this machine's
# processors. CLOUDS and RUNS say which clouds, and how many runs each of which the fastest counts.
may_fail=yes
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
cloud_alone
clouds=${CLOUDS:-aws gcp azure}
runs=${RUNS:-5}
latency=${LATENCY:-100}
# The program without processes in the background.
program=$builddir/tests/end_to_end/memories-crash
[ -x "$program" ] || skip "$program is not built: make check TESTS="

now_ms() { date +%s%3N; }
config() { printf '{topology: %s, provider: %s, config: {region: %s, %s}}' "$2" "$cloud_name" "$cloud_region" "$3" >"$test_dir/$1.yaml"; }

# depth FILE: look-ups, the longest row of calls that wait for each other, and one look at the instances
depth() {
    memories plan --json "$1" 2>/dev/null | python3 -c '
import json, sys
calls = 1 if sys.argv[1] == "aws" else 2  # to make an object: the others are asked for the end of each change
levels = {}
for operation in json.load(sys.stdin)["operations"]:
    levels[operation["key"]] = calls + max((levels[key] for key in operation["depends_on"]), default=0)
print(1 + max(level for key, level in levels.items() if key.startswith("node/")) + 1)' "$cloud_name"
}

# timed COMMAND...: its milliseconds go to $took; its calls to $calls
timed() {
    cloud_forget
    began=$(now_ms)
    "$@" >"$test_dir/out" 2>&1 || fail "$*: $(cat "$test_dir/out")"
    took=$(($(now_ms) - began))
    calls=$(cloud_ask 'len(calls)')
}
less() { if [ -z "$1" ] || [ "$2" -lt "$1" ]; then echo "$2"; else echo "$1"; fi; }

measure() {
    wall= look=
    path=$(($(depth "$test_dir/$1.yaml") * latency))
    for _ in $(seq "$runs"); do
        timed "$program" --quiet deploy --no-wait --name bench "$test_dir/$1.yaml"
        wall=$(less "$wall" "$took")
        made=$calls
        timed memories show bench
        look=$(less "$look" "$took")
        "$program" --quiet delete bench >/dev/null 2>&1 || fail "delete failed"
    done
    awk -v o="$cloud_name" -v n="$1" -v c="$made" -v d="$((path / latency))" -v p="$path" -v w="$wall" -v l="$calls" -v k="$look" \
        'BEGIN { printf "%-6s %-12s %6d %6d %9d %9d %6.2f   %6d %9d\n", o, n, c, d, p, w, w / p, l, k }'
}

printf '%-6s %-12s %6s %6s %9s %9s %6s   %6s %9s\n' cloud deployment calls depth 'path ms' 'wall ms' ratio calls 'look ms'
for cloud in $clouds; do
    # shellcheck source=/dev/null
    . "$srcdir/tests/end_to_end/lib/$cloud.sh"
    "start_$cloud" --latency "$latency" # and the one before ends
    config standalone standalone ''
    config consensus3 consensus 'consensus: {algorithm: raft, min_nodes: 3}'
    config swarmed3+5 swarmed 'swarm: {manager_nodes: 3, worker_nodes: 5}'
    config swarmed3+97 swarmed 'swarm: {manager_nodes: 3, worker_nodes: 97}'
    for name in standalone consensus3 swarmed3+5 swarmed3+97; do measure "$name"; done
done
echo "least of $runs runs, $latency ms a call; ratio: wall / path; look: what memories show takes"
