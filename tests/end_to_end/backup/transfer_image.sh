#!/bin/sh
# transfer_image.sh - the VOLUMEs and the pinned digest of a ready image go from a standalone to a swarm
# shellcheck disable=SC2016 # variables are for the image and the node
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
need_swarm
need_containers
chmod 755 "$test_dir"
cd "$test_dir" || exit 1
start_registry

mkdir app
shell_image app/base.tar
cat >app/start <<'END'
cat /version >>/var/rows/list
[ -z "${STRAY:-}" ] || echo text >/letter
exec sleep 600
END
printf '%s\n' 'FROM scratch' 'ADD base.tar /' 'COPY start version /' 'VOLUME /var/rows' 'CMD ["sh", "/start"]' >app/Dockerfile

# publish VERSION
publish() {
    echo "$1" >app/version
    own_podman build --quiet --isolation chroot --format docker --tag shop app >/dev/null
    push_image shop shop:stable
}
# has_rows VOLUME VERSIONS
has_rows() { [ "$(find "$MEMORIES_STATE_DIR/local/$id" -path "*/volumes/$1/_data/list" -exec cat {} + | paste -sd " ")" = "$2" ]; }

cat >one.yaml <<END
topology: standalone
config:
  defaults: "1.2"
  isolation: process
  update: {watch_s: 0}
  registries: [{server: "$registry", username: me, password: "secret:registry"}]
  workload:
    image: $registry/shop:stable
    services:
      main: {stop_timeout_ms: 100, environment: {STRAY: "yes"}, volumes: ["media:/media"]}
      db: {stop_timeout_ms: 100, image: "$registry/shop:stable"}
END
sed 's/standalone/swarmed/; s/isolation: .*/swarm: {manager_nodes: 1, worker_nodes: 0}/
     s|"media:/media"|&, "rows:/var/rows"|; s|db: {|&volumes: ["db:/var/rows"], |' one.yaml >swarm.yaml
printf right >password
publish 1
expect 0 memories deploy one.yaml --name one --secret registry=password
publish 2

echo "a file outside of the volumes, and a volume at another path, are named"
stray_is_named() { memories status one | finds main:/letter; }
wait_until 30 stray_is_named
expect 0 memories migrate one swarm.yaml --dry-run --set 'workload.services.main.volumes=["media:/films", "rows:/var/rows"]'
contains "$out" "Leaves Behind: files in containers (node1): main:/letter"
contains "$out" "Leaves Behind: the mount of the volume media at /media in main"
equal "$(echo "$out" | grep -c 'Leaves Behind')" 2
expect 0 memories backup one one.backup
expect 1 memories deploy swarm.yaml --from one.backup --name wide
contains "$err" "main:/letter"

echo "migrate asks for the pinned digest; its node has no registry"
expect 1 memories migrate one swarm.yaml --allow-data-loss
contains "$err" "if the registry no longer has the pinned digest"
expect 0 memories delete one --yes

echo "the version that served finds the files of each VOLUME"
expect 1 memories deploy swarm.yaml --from one.backup --name wide --allow-data-loss --keep-on-failure
id=$(memories list --json | jq -r '.[] | select(.name == "wide") | .deployment_id')
memories exec wide -- sh -c 'setsid -f "$0" serve "$1" </dev/null >/dev/null 2>&1' "$(command -v docker-registry)" "$PWD/registry.yaml"
wait_until 30 memories exec wide -- curl -so /dev/null "http://$registry/v2/"
expect 0 memories resume wide
wait_until 30 has_rows rows "1 1"
wait_until 30 has_rows db "1 1"
expect 0 memories delete wide --yes
