#!/bin/sh
# plugin_commands.sh - a topology runs commands on its nodes (host->run), in this process and isolated
# shellcheck disable=SC2016 # the scripts are for the nodes
. "${srcdir:-.}/tests/env.sh"
cd "$test_dir" || exit 1
export RUNNER_LOG="$test_dir/results" RUNNER_SCRIPT='cat; printf whisper >&2; exit 3'
ran='exit 3, reached 1, 6 bytes [in] [whisper]'
# The results since the last time.
results() {
    cat "$RUNNER_LOG"
    : >"$RUNNER_LOG"
}
configure() { echo "{topology: runner, provider: local, config: {isolation: process, names: [$1]}}" >runner.yaml; }

echo "in the first converge; the trace has neither words nor input nor output"
configure 'one, two'
expect 0 memories deploy runner.yaml --name box --trace-plugin runner --trace-plugin local --trace-file trace
contains "$(results)" "converge one: $ran
converge two: $ran"
contains "$(cat trace)" '{"node":"two","program":"sh","input_bytes":6,"output_bytes":6,"messages_bytes":7,"exit_code":3,'
contains "$(cat trace)" '"unattended":true,"new_machine":true'
lacks whisper <trace

echo "later no host key is learned"
expect 0 memories status box --trace-plugin local --trace-file later
contains "$(results)" "status two: $ran"
contains "$(cat later)" '"unattended":true,"new_machine":false'

echo "isolated"
expect 0 memories status box --isolate runner
contains "$(results)" "status two: $ran"
if [ -e "$builddir/plugins/providers/local/.libs/provider-local.so" ]; then
    expect 0 memories status box --isolate runner --isolate local
    contains "$(results)" "status two: $ran"
fi

echo "services and nodes by their names"
expect 0 env RUNNER_SERVICE=second RUNNER_SCRIPT='printf $COLOUR' memories status box --isolate runner
contains "$(results)" "status one: exit 0, reached 1, 4 bytes [blue]"
expect 0 env RUNNER_SERVICE=third memories status box --isolate runner
contains "$(results)" 'exit -1, reached 0, 0 bytes [] [] -3 one has no service "third"'
expect 0 env RUNNER_NODE=three memories status box
contains "$(results)" '-3 there is no node "three"'

echo "a node that leaves"
configure one
expect 0 memories update box runner.yaml
contains "$(results)" "release two: $ran"

echo "the time limit, and the death of memories, leave nothing running"
holds="flock '$test_dir/lock' sh -c ': >\"$test_dir/held\"; sleep 900' & wait"
env RUNNER_SCRIPT="$holds" memories status box --isolate runner >/dev/null 2>&1 &
wait_until 60 test -e held
kill -KILL $!
wait $! || :
wait_until 60 flock -n lock true
expect 0 env RUNNER_TIMEOUT_MS=300 RUNNER_SCRIPT="$holds" memories status box
contains "$(results)" '-12 sh did not finish within its time limit'
wait_until 60 flock -n lock true

echo "a node that is off"
expect 0 memories stop box
expect 0 memories status box
contains "$(results)" '-11 one is not running'
expect 255 "$MEMORIES_LIBEXEC_DIR/memories-node" --enter "$MEMORIES_STATE_DIR"/local/*/nodes/one true
expect 0 memories delete box

echo "a node that the provider can't see is marked in each request"
echo '{topology: runner, provider: fake, config: {names: [one, two, three]}}' >runner.yaml
expect 0 memories deploy runner.yaml --name far
results | lacks unseen
machine=$(memories show far --json | python3 -c '
import json, sys
print(*(one["outputs"]["id"] for one in json.load(sys.stdin)["resources"] if one["key"] == "node/one"))')
sed -i 's/, three//' runner.yaml
expect 0 env MEMORIES_FAKE_GONE="$machine unknown" memories update far runner.yaml
equal "$(results | matching -E '^(converge|release) (one|two)' | cut -d : -f 1 | sort -u)" "converge one (unseen)
converge two
release one (unseen)
release two"
