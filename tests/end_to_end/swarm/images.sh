#!/bin/sh
# images.sh - a workload's image on real Docker Engines: it travels without the layers that nodes have, survives a kill and the
# loss of its builder, reaches new nodes, goes when it is old, and comes back for a rollback and a backup
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"
need_swarm
need_containers

mkdir spool
base_image app/base.tar
# No two builds give the same image.
cat >app/Dockerfile <<'END'
FROM scratch
ADD base.tar /
ENV PATH=/usr/bin PYTHONHOME=/usr
RUN cat /proc/sys/kernel/random/uuid >/build
COPY version /
CMD ["python3", "-m", "http.server", "8080"]
END
cat >shop.yaml <<'END'
topology: swarmed
provider: local
config:
  swarm: {manager_nodes: 3, worker_nodes: 0}
  update: {watch_s: 0}
  workload: {directory: app, build: dockerfile, ports: [8080], health: {path: /version}, stop_signal: SIGINT}
END

on() {
    node=$1
    shift
    memories exec "$id" --node "$node" -- "$@"
}
# builds NODE - the ids of the workload's images there
builds() {
    on "$1" curl -sS --unix-socket /run/docker.sock http://docker/images/json |
        jq -r '.[] | select(.RepoTags // [] | all(test("^(memories-workload|<none>):"))) | .Id' | sort
}
get() { curl -sSf --noproxy '*' -m 20 "$(memories env "$id" --json | jq -r '.variables.MEMORIES_ENDPOINT')$1"; }
# reported WORDS - the numbers of bytes in the events of the last command that have these words
reported() { printf '%s\n' "$err" | sed -n "s/.*$1 the image memories-workload:[0-9a-f]* (\([0-9]*\) bytes.*/\1/p"; }
update() {
    echo "$1" >app/version
    expect 0 env TMPDIR="$test_dir/spool" memories update "$id" shop.yaml --verbose
    equal "$(get /version)" "$1"
}

echo 1 >app/version
expect 0 memories deploy shop.yaml --json
id=$(pick 'd["deployment_id"]' "$out")
equal "$(get /version)" 1
equal "$(builds manager-3)" "$(builds manager-1)"

# ---- Only the new layer leaves the builder, and reaches the others ----

update 2
equal "$(reported loaded | wc -l) $(reported exported | wc -l)" "2 1"
for bytes in $(reported loaded) $(reported exported); do
    [ "$bytes" -lt 100000 ] || fail "$bytes bytes have travelled for one small file"
done

# ---- A kill during the transfer leaves nothing ----

echo 3 >app/version
head -c 100000000 /dev/urandom >app/large
echo 'COPY large /' >>app/Dockerfile
TMPDIR=$test_dir/spool memories update "$id" shop.yaml >killed.log 2>&1 &
update=$!
is_spooling() { [ "$(find "/proc/$update/fd" -lname "$test_dir/spool/*" -exec stat -Lc %s {} + 2>/dev/null)" -gt 0 ] 2>/dev/null; }
wait_until 120 is_spooling
kill -9 "$update"
wait "$update" || :
prints_nothing ls -A spool
equal "$(get /version)" 2
expect 0 memories resume "$id"
equal "$(get /version)" 3
prints_nothing find "$MEMORIES_STATE_DIR/local/$id" -name 'docker-import-*' -o -name 'docker-export-*'
sed -i '$d' app/Dockerfile
rm app/large

# ---- A new builder gets the build that runs, and so does a new node ----

build=$(get /build)
lose manager-1
expect 0 memories heal "$id" --verbose
contains "$err" "manager-1 has a different build of the workload's image"
equal "$(get /build)" "$build"
equal "$(builds manager-1 | wc -l)" 1

expect 0 memories scale "$id" --worker-nodes 1
equal "$(builds worker-1)" "$(builds manager-1)"

# ---- Old images go, and a rollback says that it builds ----

update 4
update 5
# A task that has ended holds its image until Docker drops it from the history.
for node in manager-1 manager-3; do
    builds "$node" >left
    [ "$(wc -l <left)" -le 3 ] || fail "old images are left on $node: $(cat left)"
done

expect 0 memories rollback "$id" --verbose
equal "$(get /version)" 4
printf '%s\n' "$err" | lacks 'builds the image again\|copying'
expect 0 memories rollback "$id" 1
contains "$out$err" "so manager-1 builds the image again"
equal "$(get /version)" 1

# ---- A backup has the sources ----

expect 0 memories backup "$id" shop.backup
machine_names "$id" >names
expect 0 memories delete "$id"
machine_is_clean names
rm -r app
expect 0 memories deploy --from shop.backup --json
id=$(pick 'd["deployment_id"]' "$out")
equal "$(get /version)" 1
expect 0 memories delete "$id"
