#!/bin/sh
# rebuild.sh - update --rebuild gives the node a new mark, which stays with its release
. "${srcdir:-.}/tests/env.sh"
cd "$test_dir" || exit 1

node_of() { echo "$MEMORIES_STATE_DIR/local/$(memories show "$1" --json | jq -r .id)/nodes/node1"; }
mark_of() { jq -r '.settings.rebuilt // ""' "$(node_of "$1")/config/shipping/private/state.json"; }
has_mark() { equal "$(mark_of "$1")" "$2"; }
count_releases() { memories releases "$1" --json | jq '.releases | length'; }

mkdir app
echo text >app/input
cat >a.yaml <<'END'
topology: standalone
provider: local
name: a
config:
  isolation: process
  update: {watch_s: 0}
  workload: {directory: app, build: {command: cp input output}, command: [sleep, "600"]}
END
expect 0 memories deploy a.yaml
has_mark a ""
cp "$(node_of a)/node.json" bootstrap.json

echo "each rebuild is a release with a mark of its own, and leaves the bootstrap alone"
expect 0 memories update a --rebuild
first=$(mark_of a)
echo "$first" | finds "^20.*T.*Z$"
expect 0 memories update a a.yaml --rebuild
second=$(mark_of a)
different "$second" "$first" "each rebuild has its own mark"
equal "$(count_releases a)" 3
cmp "$(node_of a)/node.json" bootstrap.json

echo "other commands keep it, and export omits it"
expect 0 memories plan a a.yaml --detailed-exitcode
for command in 'update a a.yaml' 'update a --set workload.environment.A=1' 'stop a' 'start a' 'heal a'; do
    # shellcheck disable=SC2086 # several words
    expect 0 memories $command
    has_mark a "$second"
done
equal "$(count_releases a)" 4
memories export a | lacks rebuilt

echo "a failed rebuild returns to the former mark"
expect 1 memories update a --rebuild --set 'workload.build.command=exit 1'
has_mark a "$second"

echo "a backup has it, also for a deployment with its own file"
expect 0 memories backup a a.backup
expect 0 memories deploy --from a.backup --name b
has_mark b "$second"
expect 0 memories deploy a.yaml --from a.backup --name c
has_mark c "$second"

echo "a rollback returns to the mark of its release, or to none"
expect 0 memories rollback a 2
has_mark a "$first"
expect 0 memories rollback a 1
has_mark a ""

echo "after recover, the node keeps its mark, which is then that of the first release"
for name in b c; do expect 0 memories delete $name --yes; done
expect 0 memories update a --rebuild
last=$(mark_of a)
id=$(memories show a --json | jq -r .id)
rm "$MEMORIES_STATE_DIR"/memories.db*
expect 0 memories recover "$id" a.yaml
expect 0 memories update a a.yaml --set workload.environment.A=3
has_mark a "$last"
expect 0 memories update a --rebuild
different "$(mark_of a)" "$last" "each rebuild has its own mark"
expect 0 memories rollback a
has_mark a "$last"

echo "a deployment without a build is refused"
expect 0 memories update a --set workload.build=null
before=$(memories releases a --json)
expect 3 memories update a --rebuild --set workload.environment.A=2
contains "$err" "has nothing to rebuild"
equal "$(memories releases a --json)" "$before"
