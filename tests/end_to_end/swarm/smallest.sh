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
memories status "$id" | finds -E 'Not Backed Up: notes \((worker-1|worker-1, manager-1)\)'

echo "logs hide the gossip keys"
for option in --lines=1000 --timestamps; do
    memories logs "$id" --lines 1000 "$option" | grep 'New memberlist node' >"$test_dir/joined"
    finds -F ' Keys:[[(secret)]] PacketBufferSize' "$test_dir/joined"
    lacks 'Keys:.*[0-9]\]' "$test_dir/joined"
done

machine_names "$id" >"$test_dir/names"
machine_has "$test_dir/names" process namespace file
expect 0 memories delete "$id"
machine_is_clean "$test_dir/names"
