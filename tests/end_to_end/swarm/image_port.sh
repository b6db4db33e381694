#!/bin/sh
# image_port.sh - an image's EXPOSE and PORT decide where web listens; a first deployment whose web does not serve fails
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/registry.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/load_swarm.sh"
need_swarm
need_containers
has_registry || skip "docker-registry is not installed"
chmod 755 "$test_dir"
cd "$test_dir"

build_shop app/shop
shell_image app/base.tar
printf right >password
cat >shop.yaml <<'END'
topology: swarmed
provider: local
name: shop
config:
  defaults: "1.2"
  swarm: {manager_nodes: 1, worker_nodes: 0}
  update: {watch_s: 0}
END

# describe PORT INSTRUCTION… - an image whose program listens at PORT, and answers with the PORT that it gets
describe() {
    port=$1
    shift
    printf '%s\n' 'FROM scratch' 'ADD base.tar /' 'COPY shop /' "$@" \
        "CMD [\"/bin/sh\", \"-c\", \"echo my PORT is \$PORT; exec /shop 0.0.0.0 $port \$PORT\"]" >app/Dockerfile
}
# save PORT INSTRUCTION… - writes shop.tar
save() {
    describe "$@"
    own_podman build --quiet --isolation chroot --format docker --tag shop app >/dev/null
    rm -f shop.tar
    own_podman save --quiet --output shop.tar shop
}

echo "a first deployment whose web listens elsewhere fails, with the port and the program's lines"
save 9000 'EXPOSE 7001 7000 53/udp'
fails_with "no task of service web accepts connections at its port 7000" \
    memories deploy shop.yaml --name deaf --set 'workload={image_archive: shop.tar, stop_timeout_ms: 100}'
contains "$err" "my PORT is 7000"

echo "an archive"
save 3000 'EXPOSE 1000 3000' 'ENV PORT=5000'
expect 0 memories deploy shop.yaml --set 'workload={image_archive: shop.tar, stop_timeout_ms: 100}' --json
id=$(pick 'd["deployment_id"]' "$out")
secrets=$MEMORIES_STATE_DIR/secrets/$id
site=$(pick 'd["endpoints"][0]' "$out")/
contains "$site" :8080/
serves 3000 "$site"

echo "a registry's image"
save 5001 'ENV PORT=5001'
registry_start manager-1
engine manager-1 /images/load --data-binary @shop.tar -H 'Content-Type: application/x-tar' >/dev/null
registry_push manager-1 localhost/shop shop
expect 0 memories update shop shop.yaml --set 'workload={image: "localhost:5000/shop:1", stop_timeout_ms: 100}' \
    --set 'registries=[{server: "localhost:5000", username: me, password: "secret:registry"}]' --secret registry=password
serves 5001 "$site"

echo "a Dockerfile, and the way back"
describe 8000 'EXPOSE 8000'
expect 0 memories update shop shop.yaml --set 'workload={directory: app, build: dockerfile, stop_timeout_ms: 100}'
serves 8000 "$site"
wait_until 20 is_running
expect 0 memories rollback shop
serves 5001 "$site"
expect 0 memories delete shop --yes
