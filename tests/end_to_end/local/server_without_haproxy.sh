#!/bin/sh
# server_without_haproxy.sh - with the defaults 1.2, a new deployment that asks for the Memories Server needs HAProxy
if [ -z "${HAS_OWN_MOUNTS:-}" ]; then
    unshare --mount true 2>/dev/null || { . "${srcdir:-.}/tests/assert.sh" && skip "it can't hide a program here"; }
    HAS_OWN_MOUNTS=1 exec unshare --mount "$0"
fi
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
PATH=$PATH:/usr/sbin:/sbin
if haproxy=$(command -v haproxy); then mount --bind /dev/null "$haproxy"; fi
cd "$test_dir" || exit 1
echo '{topology: standalone, provider: local, name: notes, config: {isolation: process, server: {}}}' >notes.yaml

echo "a new deployment is refused before anything is created"
for command in deploy plan; do
    expect 1 memories $command notes.yaml --set 'defaults="1.2"'
    contains "$err" 'not installed on this machine: haproxy'
    contains "$err" 'defaults: "1.2"'
    contains "$err" 'apt-get install haproxy'
done
expect 0 memories list
echo "$out" | lacks notes
prints_nothing find "$MEMORIES_STATE_DIR" -name node.json

echo "a configuration without the key server is accepted"
echo '{topology: standalone, provider: local, config: {isolation: process, defaults: "1.2"}}' >plain.yaml
expect 0 memories plan plain.yaml

echo "earlier defaults only warn"
expect 0 memories deploy notes.yaml --set 'defaults="1.1"'
contains "$err" 'node1 stores no notes'
id=$(id_in "$out")

echo "an existing deployment moves to the defaults 1.2, and can be restarted and recovered"
expect 0 memories plan notes notes.yaml --set 'defaults="1.2"' --json
echo "$out" | lacks '"rule": *"server_needs_haproxy"'
expect 0 memories update notes notes.yaml --set 'defaults="1.2"'
expect 0 memories restart notes
rm "$MEMORIES_STATE_DIR"/memories.db*
expect 0 memories recover "$id" notes.yaml --set 'defaults="1.2"'
expect 0 memories delete "$id"
