#!/bin/sh
# swarm_rootless.sh - an ordinary user's swarm on this machine builds a directory, and a Dockerfile from the user's own base image
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/other_user.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
need_swarm
need_containers
become_a_user

cd "$test_dir"
mkdir app
echo one >app/version
cat >shop.yaml <<END
name: shop
topology: swarmed
provider: local
config:
  defaults: "1.2"
  swarm: {manager_nodes: 1, worker_nodes: 0}
  update: {watch_s: 0}
  workload:
    directory: app
    build: {command: cp version built}
    services:
      main: {command: [sleep, "600"], stop_timeout_ms: 100}
END
expect 0 memories deploy "$test_dir/shop.yaml"
equal "$(memories run shop -- cat built)" one

shell_image base.tar
users_podman() { as_user env -C "$test_dir" XDG_RUNTIME_DIR="$test_dir/home" podman "$@"; }
expect 0 users_podman import --quiet base.tar docker.io/library/base
expect 0 users_podman system migrate # ends the process that keeps podman's namespaces
printf 'FROM base\nCOPY --chown=1234 version /\nUSER 1234\nRUN cat /version\n' >app/Dockerfile
expect 0 memories update shop "$test_dir/shop.yaml" --set workload.build=dockerfile
equal "$(memories run shop -- cat /version)" one
expect 0 memories delete shop --yes
