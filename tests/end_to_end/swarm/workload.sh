#!/bin/sh
# workload.sh - a standalone's workload on a swarm: it is built, updated under load, rolled back and scaled
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/load_swarm.sh"
need_swarm
command -v podman >/dev/null || skip "podman is not installed (apt-get install podman uidmap)"

chmod 755 "$test_dir"
cd "$test_dir" || exit 1
build_shop app/shop
cat >shop.yaml <<'END'
topology: swarmed
provider: local
name: shop
config:
  defaults: "1.2"
  swarm: {manager_nodes: 1, worker_nodes: 1}
  update: {watch_s: 0}
  workload: {directory: ./app, build: dockerfile, health: {path: /ready}}
END

version() { printf 'FROM scratch\nCOPY shop /shop\nCMD ["/shop", "0.0.0.0", "8080", "%s"]\n' "$1" >app/Dockerfile; }
web_has() { equal "$(pick '[(s["running"], s["replicas"]) for s in d if s["name"] == "web"]' "$(services)")" "[($1, $1)]"; }
nodes_of_web() { pick '" ".join(sorted(t["node"] for s in d if s["name"] == "web" for t in s["tasks"]))' "$(services)"; }

# ---- It is built once, and runs on each node ----

version v1
expect 0 memories deploy shop.yaml --json
id=$(pick 'd["deployment_id"]' "$out")
site=$(pick 'd["variables"]["MEMORIES_ENDPOINT"]' "$(memories env shop --json)")/
contains "$site" http://
serves v1 "$site"
equal "$(nodes_of_web)" "manager-1 worker-1"
wait_until 20 is_running

tasks=$(containers web)
expect 0 memories update shop shop.yaml
equal "$(containers web)" "$tasks"

# ---- New versions lose no request ----

version v2
under_load "new version" "$site" expect 0 memories update shop shop.yaml
serves v2 "$site"
web_has 2

under_load rollback "$site" expect 0 memories rollback shop
serves v1 "$site"

version error
under_load "version that fails health.path" "$site" fails_with "fails the health check" memories update shop shop.yaml
serves v1 "$site"
web_has 2

# ---- A new node gets the image, and a task ----

under_load scaling "$site" expect 0 memories scale shop --worker-nodes 2
web_has 3
contains "$(nodes_of_web)" worker-2
serves v1 "$site"

expect 0 memories logs shop --service memories-gateway
contains "$out" "path=/ protocol=HTTP/1.1 status=200"
expect 0 memories logs shop --service memories-receiver
contains "$out" "COPY shop /shop"

machine_names "$id" >"$test_dir/names"
expect 0 memories delete shop
machine_is_clean "$test_dir/names"
