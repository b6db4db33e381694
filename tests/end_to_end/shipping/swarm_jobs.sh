#!/bin/sh
# swarm_jobs.sh - a swarm's jobs and `memories run`, in an image whose base this machine lends; builder.sh has the details
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
need_swarm
need_containers
[ -d /var/lib/containers ] || skip "there is no /var/lib/containers"

# The test has its own images in the place of this machine's.
if [ -z "${MEMORIES_TEST_OWN_IMAGES:-}" ]; then
    MEMORIES_TEST_OWN_IMAGES=yes unshare --mount bash "$0" || has_told_why=$?
    exit "${has_told_why:-0}"
fi
mount -t tmpfs none /var/lib/containers

chmod 755 "$test_dir"
cd "$test_dir"
mkdir app
shell_image base.tar
unshare --mount podman import --quiet base.tar example.org/base >/dev/null

echo one >app/version
printf 'FROM example.org/base\nWORKDIR /shop\nCOPY version .\n' >app/Dockerfile
printf '100%% hush' >key
cat >shop.yaml <<'END'
name: shop
topology: swarmed
provider: local
config:
  defaults: "1.2"
  swarm: {manager_nodes: 3, worker_nodes: 0}
  update: {watch_s: 0}
  workload:
    directory: app
    build: dockerfile
    environment: {KEY: "secret:key", DATA: "%d"}
    files: [{path: "%c/key", content: "%{secret:key}", mode: "0600"}]
    services:
      main: {command: [sleep, "600"], stop_timeout_ms: 100, environment: {FILE: "%c/key"}}
      other: {command: [sleep, "600"], stop_timeout_ms: 100, environment: {KEY: other}}
    jobs:
      clean: {at: "0 3 29 feb *", command: 'echo "cleaning $(cat version) 1%%"; test -e %d/mended'}
END

# ---- Commands ----

expect 0 memories deploy shop.yaml --secret key=key --json
id=$(pick 'd["deployment_id"]' "$out")
expect 7 memories run shop -- sh -c 'echo "$(cat version) $KEY $(cat "$FILE") $1"; echo aside >&2; exit 7' sh "it's %p"
equal "$out" "one 100% hush 100% hush it's %p"
equal "$err" aside
equal "$(echo piped | memories run shop -- cat)" piped
equal "$(memories run shop --service other -- sh -c 'echo $KEY')" other
expect 4 memories run shop --service memories-api -- true
contains "$err" "available: main, other"

# ---- A job fails, and recovers in the next version ----

expect 1 memories run shop --job clean
equal "$out" "cleaning one 1%"
expect 0 memories status shop --exit-code
contains "$out" "job clean failed with exit code 1"
memories logs shop --service memories-receiver | finds "job clean: cleaning one"

memories run shop -- sh -c ': >"$DATA/mended"'
echo two >app/version
expect 0 memories update shop shop.yaml
equal "$(memories run shop --job clean)" "cleaning two 1%"
memories status shop | finds -E '^clean +scheduled +succeeded'

echo 'FROM example.org/other' >app/Dockerfile
expect 1 memories update shop shop.yaml
contains "$err" "podman pull"
expect 0 memories run shop --job clean

# ---- A backup ends what could write to the volume ----

memories run shop -- sh -c 'echo ready; sleep 600' >said 2>told &
wait_until 60 test -s said
expect 0 memories backup shop shop.backup
wait $! || :
contains "$(cat told)" "for example for a backup"

# ---- Without the builder ----

kill -9 "$(supervisor_pid manager-1)"
wait_until 20 node_is manager-1 stopped
contains "$(memories status shop || :)" "the jobs run only on manager-1, and wait while that node is down"
expect 0 memories start shop
wait_until 60 memories run shop --job clean
expect 0 memories delete shop --yes
