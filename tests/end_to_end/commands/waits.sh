#!/bin/sh
# waits.sh - a wait ends at the command's deadline, and as soon as what it waits for can't happen any more
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
cd "$test_dir"

moods=$test_dir/plugins/moods
mkdir -p "$moods"
install -m 755 "$srcdir/tests/end_to_end/commands/topology_waiting.py" plugins/topology-waiting.exec
MEMORIES_PLUGIN_PATH=$test_dir/plugins:$MEMORIES_PLUGIN_PATH
echo '{topology: waiting, provider: local, name: pair, config: {isolation: process}}' >pair.yaml

echo "a plan that hangs"
touch "$moods/plan-hangs"
expect 1 timeout 60 memories deploy pair.yaml --timeout 1
contains "$err" 'is still running its callback "plan"'
rm "$moods/plan-hangs"
expect 0 memories deploy pair.yaml --json
id=$(echo "$out" | jq -r .id)

echo "the current copy need not be listed first"
expect 0 memories backup pair pair.backup --json
equal "$(echo "$out" | jq '.unconfirmed // false')" false

echo "the three rounds of a rotation share one deadline"
touch "$moods/slow"
expect 1 memories rotate pair --passwords --timeout 3 --json
equal "$(echo "$err" | tail -n 1 | jq -r .error.code)" timeout
rm "$moods/slow"
expect 0 memories resume pair
expect 0 memories rotate pair --passwords

echo "an awaited node goes down"
touch "$moods/awaits-primary"
(wait_until 60 test -e "$moods/is-waiting" && kill "$(supervisor "$id" node2)") &
expect 1 memories rotate pair --passwords --timeout 90
contains "$err" "node2 of $id went down while the command waited for it"
rm "$moods/awaits-primary"
expect 0 memories resume pair

echo "the topology learns of a loss while it waits"
expect 0 memories stop pair
touch "$moods/emptied"
expect 0 memories start pair --timeout 90
contains "$err" lost
contains "$out" "$id: degraded"
