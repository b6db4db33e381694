#!/bin/sh
# lost_notes.sh - memories-db loses its files, with real Docker Engines: the copies stay, and a backup gets the notes
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
need_swarm

echo '{topology: swarmed, provider: local,
       config: {swarm: {manager_nodes: 1, worker_nodes: 1}, update: {watch_s: 0}, server: {replicas: 2}}}' >"$test_dir/swarm.yaml"
expect 0 memories deploy "$test_dir/swarm.yaml" --json
id=$(pick 'd["deployment_id"]' "$out")
# shellcheck disable=SC2034 # for `engine`
secrets=$MEMORIES_STATE_DIR/secrets/$id
volume=$MEMORIES_STATE_DIR/local/$id/nodes/worker-1/data/docker/volumes/memories-db/_data
notes_work hail
wait_until 20 is_running
readers=$(containers memories-api)

has_status() { holds "d['status'] == 'degraded' and '$1' in d['message']" status; }
has_no_container() { holds 'not any("memories-db" in c["Names"][0] for c in d)' engine worker-1 /containers/json; }
lose_database() {
    engine manager-1 /services/memories-db -X DELETE
    wait_until 60 has_no_container
    find "$volume" -mindepth 1 -delete
}
# As if nobody had looked since the loss.
forget_loss() {
    python3 - "$MEMORIES_STATE_DIR/memories.db" <<'END'
import sqlite3, sys
with sqlite3.connect(sys.argv[1]) as store:
    store.execute("UPDATE lineages SET content = json_remove(content, '$.sets.notes.lost', '$.sets.notes.best')")
END
}
# backs_up NAME NOTES
backs_up() {
    expect 0 memories backup "$id" "$test_dir/$1" --json
    equal "$(pick 'd["notes"]' "$out")" "$2"
}

echo "files that are removed while it runs are saved"
rm -r "$volume/notes"
wait_until 20 has_status "removed or replaced"
backs_up rescued 1
expect 0 memories restart "$id" --service memories-db
notes_work frost
wait_until 20 is_running

echo "a backup takes the notes from a copy, and creates no service"
lose_database
backs_up copied 2
contains "$err" "the notes were taken from memories-api"
has_no_container

echo "memories-db begins no store, and the copies are not replaced"
expect 0 memories resume "$id"
prints_nothing ls "$volume"
wait_until 20 has_status "notes are missing"
expect 1 memories update "$id" --set server.gateway.rate=777
contains "$err" "last copies of the notes"
replicas_answer /v1/memories/frost 200
equal "$(containers memories-api)" "$readers"

echo "that backup brings them back"
expect 0 memories restore "$id" "$test_dir/copied"
notes_work restored
replicas_answer /v1/memories/frost 200
wait_until 20 is_running

echo "a person may give them up"
lose_database
expect 0 memories resume "$id"
wait_until 20 has_status "the best copy is on"
for verb in stop restart rotate; do
    expect 1 memories $verb "$id"
    contains "$err" "the last remaining copy of the data (notes) would be deleted with"
done
echo "an update is refused too, and none of them needs the loss to be on record"
for verb in stop restart rotate update; do
    forget_loss
    expect 1 memories $verb "$id"
    contains "$err" "the last remaining copy of the data (notes) would be deleted with"
done
expect 0 memories heal "$id" --allow-data-loss
notes_work anew
replicas_answer /v1/memories/frost 404
wait_until 20 is_running

echo "a backup needs no worker-1"
kill -KILL "$(supervisor_pid worker-1)"
wait_until 30 holds "$(member_of worker-1)['role'] == 'stopped'" status
backs_up alone 1
expect 0 memories delete "$id"
