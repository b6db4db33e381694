#!/bin/sh
# ready_image.sh - a workload's ready image on a swarm: its VOLUMEs, its pinned tag, the owner of %d, and its jobs; then
# the swarm gets its first worker, and loses its record
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/registry.sh"
. "$srcdir/tests/end_to_end/lib/load_swarm.sh"
need_swarm
need_containers
has_registry || skip "docker-registry is not installed"
chmod 755 "$test_dir"
cd "$test_dir"

mkdir app
shell_image app/base.tar
cat >app/step <<'END'
echo "$1-$(cat /version)" >>"$DATA/journal"
while [ -e "$DATA/hold" ]; do sleep 0.1; done
[ "$1" != start ] || exec sleep 600
END
printf '%s\n' 'FROM scratch' 'ADD base.tar /' 'COPY step version /' 'VOLUME /var/rows/ /tmp' 'USER 1000' >app/Dockerfile

# build VERSION - writes shop.tar
build() {
    echo "$1" >app/version
    own_podman build --quiet --isolation chroot --format docker --tag shop app >/dev/null
    rm -f shop.tar
    own_podman save --quiet --output shop.tar shop
}
# publish VERSION - moves the tag, and leaves no such image on the node
publish() {
    build "$1"
    engine manager-1 /images/load --data-binary @shop.tar -H 'Content-Type: application/x-tar' >/dev/null
    registry_push manager-1 localhost/shop shop
    for name in localhost:5000/shop:1 localhost/shop; do engine manager-1 "/images/$name" -X DELETE >/dev/null; done
}
pulled() { engine manager-1 /images/json | jq '[.[] | select(.RepoDigests // [] | any(startswith("localhost")))] | length'; }
# journal_is WORDS - what has happened since the last call
journal_is() {
    journal=$(find "$MEMORIES_STATE_DIR/local/$id" -path '*/volumes/memories-workload/_data/journal')
    equal "$(xargs <"$journal")" "$1"
    : >"$journal"
}

cat >archive.yaml <<'END'
topology: swarmed
provider: local
name: shop
config:
  defaults: "1.2"
  swarm: {manager_nodes: 1, worker_nodes: 0}
  update: {watch_s: 0}
  server: {}
  workload:
    services: {main: {image_archive: shop.tar, command: [sleep, "600"], stop_timeout_ms: 100}}
END
sed '/workload:/,$d' archive.yaml >shop.yaml
cat >>shop.yaml <<'END'
  registries: [{server: "localhost:5000", username: me, password: "secret:registry"}]
  workload:
    image: localhost:5000/shop:1
    volumes: ["rows:/var/rows"]
    environment: {DATA: "%d"}
    services: {main: {command: sh /step start, stop_timeout_ms: 100}}
    release: sh /step release
    jobs: {report: {at: "0 0 1 1 *", command: sh /step report}}
END
printf right >password

echo "migrate refuses a Dockerfile's VOLUME before it builds or stops anything"
build 0
cat >one.yaml <<'END'
topology: standalone
config:
  defaults: "1.2"
  update: {watch_s: 0}
  workload: {directory: app, build: dockerfile, keep: [/uploads], services: {main: {command: [sleep, "600"], stop_timeout_ms: 100}}}
END
sed 's/standalone/swarmed/; $a\  swarm: {manager_nodes: 1, worker_nodes: 0}' one.yaml >grown.yaml
expect 0 memories deploy one.yaml --name one
expect 3 memories migrate one grown.yaml
contains "$err" 'add keep: ["/var/rows"] to the workload'
expect 0 memories migrate one grown.yaml --dry-run --set 'workload.keep=[/uploads, /var/rows]'
expect 0 memories delete one --yes

echo "the VOLUME of an archive is refused before anything exists"
expect 3 memories deploy archive.yaml
contains "$err" 'add volumes: ["main-var-rows:/var/rows"] to the service'
expect 0 memories deploy archive.yaml --set 'workload.services.main.disposable=[/var/rows]' --json
id=$(pick 'd["deployment_id"]' "$out")
secrets=$MEMORIES_STATE_DIR/secrets/$id
registry_start manager-1

echo "that of a registry's image is refused before anything changes, also below a volume"
publish 1
running=$(containers main)
fails_with 'add volumes: ["main-var-rows:/var/rows"] to the service' \
    memories update shop shop.yaml --secret registry=password --set 'workload.volumes=["all:/var"]'
equal "$(containers main) $(pulled) $(engine manager-1 /volumes | jq '[.Volumes[].Name] | index("memories-workload")')" "$running 0 null"

echo "the tag is pinned, and %d belongs to the image's user"
expect 0 memories update shop shop.yaml --secret registry=password
contains "$err" "localhost:5000/shop:1 is pinned to sha256:"
journal_is "release-1 start-1"
publish 2
expect 0 memories update shop shop.yaml --set workload.environment.A=b
journal_is "start-1"

echo "--rebuild moves the pin, and no job starts between its release and the new version"
: >"${journal%/*}/hold"
memories update shop --rebuild >update.log 2>&1 &
wait_until 90 test -s "$journal"
kill -9 $!
wait $! || :
rm "${journal%/*}/hold"
wait_until 30 holds "'completed' in [s['status'] for s in d]" services
expect 125 memories run shop --job report
contains "$err" "an update has not reached the services yet"
expect 0 memories resume shop
expect 0 memories run shop --job report
journal_is "release-2 start-2 report-2"

echo "a rollback returns to the previous pin"
expect 0 memories rollback shop
expect 0 memories run shop --job report
journal_is "start-1 report-1"

echo "another image_user gets the files"
expect 0 memories update shop shop.yaml --set workload.image_user=2000:7
equal "$(stat -c %u:%g "$journal")" 2000:7
journal_is "start-1"

echo "recover finds the notes on the manager of a swarm that has grown, and the builder still has the pin"
expect 0 memories update shop shop.yaml --set swarm.worker_nodes=1
journal_is "start-1"
running="$(containers memories-db) $(containers main)"
rm -f "$MEMORIES_STATE_DIR"/memories.db*
expect 0 memories recover "$id" shop.yaml --set swarm.worker_nodes=1 --secret registry=password
printf '%s\n' "$err" | lacks "differs from the configuration"
expect 0 memories update "$id" shop.yaml --set swarm.worker_nodes=1
equal "$(containers memories-db) $(containers main)" "$running"
expect 0 memories delete "$id" --yes
