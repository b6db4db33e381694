#!/bin/sh
# smallest.sh - a manager and a worker with real Docker Engines: they form a swarm, keep a note, and leave nothing behind
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
need_swarm

echo '{topology: swarmed, provider: local,
       config: {swarm: {manager_nodes: 1, worker_nodes: 1}, update: {watch_s: 0}, server: {replicas: 1}}}' >"$test_dir/swarm.yaml"
expect 0 memories deploy "$test_dir/swarm.yaml" --json
id=$(pick 'd["deployment_id"]' "$out")
wait_until 20 is_running
equal "$(pick '[(m["name"], m["healthy"]) for m in d["members"]]' "$document")" "[('manager-1', True), ('worker-1', True)]"
notes_work hail

machine_names "$id" >"$test_dir/names"
machine_has "$test_dir/names" process namespace file
expect 0 memories delete "$id"
machine_is_clean "$test_dir/names"
