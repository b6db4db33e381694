#!/bin/sh
# orphans.sh - delete removes nodes that the provider finds, but that differ from the record or are not in it
. "${srcdir:-.}/tests/env.sh"
cd "$test_dir"

echo '{topology: standalone, provider: local, name: box,
       config: {isolation: process, update: {watch_s: 0}, workload: {command: [sleep, "999"]}}}' >box.yaml
expect 0 memories deploy box.yaml --json
directory=$MEMORIES_STATE_DIR/local/$(echo "$out" | jq -r .id)
expect 0 memories stop box

echo "a deletion fails halfway"
mkdir "$directory/nodes/node2"
cp "$directory/nodes/node1/node.json" "$directory/nodes/node2"
touch "$directory/nodes/node1/data/fixed"
chattr +i "$directory/nodes/node1/data/fixed" || skip "files can't be made immutable here"
code=0
memories delete box 2>said || code=$?
chattr -R -i "$directory" 2>/dev/null || :
equal $code 1
contains "$(cat said)" "remaining: network, node/node1"
lacks "'s resource key " <said
[ ! -e "$directory/nodes/node2" ] || fail "the orphan is left"

expect 0 memories delete box
[ ! -e "$directory" ] || fail "files are left: $(find "$directory")"
