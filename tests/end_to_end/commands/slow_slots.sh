#!/bin/sh
# slow_slots.sh - --timeout ends the slot of a compiled plugin: by host->cancelled, or else with the plugin's own process
. "${srcdir:-.}/tests/env.sh"
cd "$test_dir"
echo '{topology: fake, provider: fake, name: box, config: {fake_nodes: 1}}' >box.yaml
expect 0 memories deploy box.yaml
node=$(jq -r '.objects | to_entries[] | select(.value.key == "node/node1") | .key' "$MEMORIES_STATE_DIR"/fake/*.json)

for how in blocks chatters; do
    expect 1 env MEMORIES_FAKE_GONE="$node $how" timeout 90 memories start box --isolate fake --timeout 5
    contains "$err" 'is still running its callback "read"'
    expect 0 memories resume box
done

echo '{topology: fake, provider: fake, name: slow, config: {fake_nodes: 1, fake: {delay_ms: 900000}}}' >slow.yaml
expect 1 env MEMORIES_STATE_DIR="$test_dir/slow" timeout 90 memories deploy slow.yaml --keep-on-failure --timeout 5
contains "$err" 'is still running its callback "create"'
