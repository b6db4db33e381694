#!/bin/sh
# own_programs.sh - only an update replaces the server and the gateway that a node has
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
cd "$test_dir" || exit 1

mkdir images
cp "$MEMORIES_IMAGE_DIR/memories-server" "$MEMORIES_IMAGE_DIR/memories-gateway" images
MEMORIES_IMAGE_DIR=$test_dir/images

# A version is a line at the end of each program.
install_version() { printf '\n%s\n' "$1" | tee -a images/memories-server >>images/memories-gateway; }
node_has() {
    for program in server gateway; do
        equal "$(tail -n 1 "$MEMORIES_STATE_DIR"/local/*/nodes/node1/config/$program/memories-$program)" "$1"
    done
}

echo '{topology: standalone, provider: local, name: a,
  config: {isolation: process, update: {watch_s: 0}, network: {load_balancer: true}}}' >a.yaml
install_version first
expect 0 memories deploy a.yaml

echo "other commands keep the node's programs, and still deliver certificates"
install_version second
for command in start heal 'rotate --ca' 'update --set healing=false' start; do
    # shellcheck disable=SC2086 # several words
    expect 0 memories $command a
    node_has first
done
connect a
remember hail 'Hail at noon'

echo "the resume that --no-wait starts finishes the update"
expect 0 memories update a --no-wait
expect 0 memories wait a
node_has second

echo "a finished update replaces nothing later"
install_version third
expect 0 memories start a
node_has second

echo "start finishes the update of a stopped deployment"
expect 0 memories stop a
expect 0 memories update a
expect 0 memories start a
node_has third
expect 0 memories delete a

echo "a new gateway neither restarts an application nor runs its release command"
mkdir app
cat >b.yaml <<'END'
topology: standalone
provider: local
name: b
config:
  isolation: process
  update: {watch_s: 0}
  workload:
    directory: app
    release: echo release >>%d/events
    services: {web: "echo start >>%d/events; exec python3 -m http.server --bind %a $PORT"}
END
expect 0 memories deploy b.yaml
install_version fourth
expect 0 memories update b
equal "$(memories exec b -- tail -n 1 ../config/gateway/memories-gateway)" fourth
equal "$(memories exec b -- xargs -a events)" "release start"
expect 0 memories delete b
