#!/bin/sh
# forget.sh - a member whose machine can't be deleted is given up on request, and its successor joins
. "${srcdir:-.}/tests/env.sh"
command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
cd "$test_dir" || exit 1
echo '{topology: consensus, provider: local, config: {isolation: process, consensus: {min_nodes: 3}}}' >three.yaml
expect 0 memories deploy three.yaml --name three

expect 1 memories heal three --node node2 --fault local:destroy:1:failed
contains "$err" "--node node2 --forget"
expect 0 memories heal three --node node2 --forget --fault local:destroy:1:failed
contains "$out" "Forgotten, may still exist: node/node2"
contains "$err" "is no longer tracked by memories, but was not deleted"
contains "$err" "so that they reject the keys of the removed nodes"
printf '%s\n' "$err" | lacks "restarting the unhealthy nodes"
expect 0 memories status three
contains "$out" "3 of 3 members are healthy"
memories events three | finds "forgotten by .*node/node2 (local.node, .*address 127\."

# What can be deleted is, and the result names what the heal has left.
expect 0 memories delete three --forget --json
equal "$(printf '%s' "$out" | python3 -c 'import json, sys
print(*[entry["key"] for entry in json.load(sys.stdin)["forgotten"]])')" node/node2
prints_nothing find "$MEMORIES_STATE_DIR" -name node.json
