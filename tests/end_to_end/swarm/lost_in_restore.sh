#!/bin/sh
# lost_in_restore.sh - a node is lost during a restore: heal replaces it, and the previous data come back
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
need_swarm
without_watchdog
cd "$test_dir"

cat >swarm.yaml <<'END'
topology: swarmed
provider: local
config:
  swarm: {manager_nodes: 1, worker_nodes: 1}
  update: {watch_s: 0}
  server: {replicas: 1}
END
expect 0 memories deploy swarm.yaml --json
id=$(pick 'd["deployment_id"]' "$out")
# shellcheck disable=SC2034 # for `engine`
secrets=$MEMORIES_STATE_DIR/secrets/$id
notes_work saved
expect 0 memories backup "$id" one.backup
notes_work later

echo "a volume that the backup lacks"
printf '%s\n' '#include <signal.h>' '#include <unistd.h>' 'int main(void) { signal(SIGTERM, _exit); pause(); }' >idle.c
# shellcheck disable=SC2086 # the compiler may be several words
$CC -static -o idle idle.c
sh "$srcdir/server/image.sh" "$test_dir/idle" "$test_dir/idle.tar" idle:1
cat >>swarm.yaml <<END
  services:
    - {name: idle, image: idle, image_archive: $test_dir/idle.tar, placement: {node: worker-1}, volumes: [{name: more, path: /data}]}
END
expect 0 memories update "$id" swarm.yaml
file=$MEMORIES_STATE_DIR/local/$id/nodes/worker-1/data/docker/volumes/more/_data/file
echo kept >"$file"

echo "the restore is killed, and the node is lost"
mkfifo progress
memories restore "$id" one.backup >progress 2>&1 &
restore=$!
(grep -q 'loading the data into the nodes' && kill -KILL $restore) <progress
expect 137 wait $restore
lose worker-1

expect 1 memories resume "$id"
contains "$err" "memories heal"
expect 0 memories heal "$id" --allow-data-loss
contains "$err" "the last restore was rolled back"
replicas_answer /v1/memories/later 200
equal "$(cat "$file")" kept
wait_until 20 is_running

expect 0 memories restore "$id" one.backup
replicas_answer /v1/memories/saved 200
replicas_answer /v1/memories/later 404
expect 0 memories delete "$id"
