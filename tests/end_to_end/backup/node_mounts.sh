#!/bin/sh
# node_mounts.sh - status and backup name a file system that only the node's own namespace has below its data directory
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
can_isolate || skip "$why_not"
. "$srcdir/tests/end_to_end/lib/application.sh"

provider_keys="isolation: namespace"
configure "services: {worker: sleep 600}"
expect 0 memories deploy a.yaml
expect 0 memories exec a -- sh -c 'mkdir uploads && mount -t tmpfs other uploads && touch uploads/photo'
equal "$(ls "$(data)/uploads")" ""

mounted="(node1): uploads (another file system); move"
expect 0 memories status a --exit-code
contains "$out" "$mounted"
expect 0 memories backup a first.backup --json
contains "$(echo "$out" | jq -r 'select(.incomplete) | .warnings[]')" "$mounted"

echo "a stopped node needs no login"
expect 0 memories stop a
ln -s "$PWD/app" "$(data)/linked"
expect 0 memories backup a second.backup --json
equal "$(echo "$out" | jq .unchecked)" null
contains "$out" "linked -> "
