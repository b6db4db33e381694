#!/bin/sh
# data.sh - what a standalone node has stored is lost only when that was allowed
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"

cat >"$test_dir/store.yaml" <<'END'
topology: standalone
provider: local
name: store
config:
  isolation: process
  update: {watch_s: 0}
  workload:
    command: [sh, -c, 'echo began >>%d/began; exec python3 -c "import signal; signal.pause()"']
END
expect 0 memories deploy "$test_dir/store.yaml"
id=$(id_in "$out")
node=$(realpath "$MEMORIES_STATE_DIR")/local/$id/nodes/node1

# has_begun N: the workload has written its line N times to the same file
has_begun() { [ "$(grep -c began "$node/data/began" 2>/dev/null)" = "$1" ]; }
wait_until 10 has_begun 1

# What the node is told is on record: a damaged or missing definition is written again, and the data is there.
expect 0 memories stop store
printf '{"version": 1,' >"$node/node.json"
expect 0 memories start store
wait_until 10 has_begun 2
rm "$node/node.json"
expect 0 memories stop store
expect 0 memories start store
wait_until 10 has_begun 3

# A change that replaces the node is told beforehand, and refused.
if can_isolate; then
    expect 0 memories plan "$test_dir/store.yaml" --deployment store --set isolation=namespace
    contains "$out" "data will be lost: node1 ($node/data): isolation changed"
    expect 1 memories update store "$test_dir/store.yaml" --set isolation=namespace
    contains "$err" "the change replaces node1 of $id, and the data stored there will be lost: isolation changed; the data is in $node/data"
    contains "$err" "--allow-data-loss"
    wait_until 10 has_begun 3
    expect 0 memories update store "$test_dir/store.yaml" --set isolation=namespace --allow-data-loss
    wait_until 10 has_begun 1
else
    skip_part "a change of isolation ($why_not)"
fi

# Data that is gone does not become an empty node unasked.
expect 0 memories stop store
rm -r "$node/data"
expect 1 memories start store
contains "$err" "node1 of $id is broken: a replacement for node1 starts without its data, which was in $node/data"
contains "$err" "memories heal $id --node node1"
[ ! -e "$node/data" ] || fail "the node was made again"
expect 0 memories start store --allow-data-loss
wait_until 10 has_begun 1
touch "$node/data/old"
expect 0 memories heal store --node node1
contains "$err" "can't be undone: the data stored on node1 will be deleted"
wait_until 10 has_begun 1
[ ! -e "$node/data/old" ] || fail "a node that was named is not replaced"

# etcd's guard says by 66 that its data are gone. An application says nothing of the kind.
ends_with_66() { memories status store | grep -F 'keeps exiting (exit 66' >/dev/null; }
expect 0 memories update store "$test_dir/store.yaml" --allow-data-loss \
    --set 'workload.command=[sh, -c, "until [ -e %d/fail ]; do sleep 0.2; done; exit 66"]'
touch "$node/data/fail"
wait_until 30 ends_with_66
expect 1 memories heal store --timeout 7
echo "$err" | lacks 'lost its data'
[ -e "$node/data/fail" ] || fail "the node was replaced"

# A name that is gone is not the beginning of another deployment's id.
expect 0 memories deploy "$test_dir/store.yaml" --name standalone
expect 0 memories delete standalone
expect 4 memories delete standalone
contains "$err" 'there is no deployment "standalone" any more'
expect 0 memories delete "${id%?}" # without a terminal nobody is asked
contains "$err" "is a prefix of $id (store), which will be deleted with all its data"
