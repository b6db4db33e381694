#!/bin/sh
# changes.sh - plan and update say what changes, value by value, what is restarted in which order, and what can't be undone
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"

command -v python3 >/dev/null || skip "python3 is not here to read JSON"

cat >"$test_dir/work.yaml" <<'END'
topology: standalone
name: work
config:
  isolation: process
  update: {watch_s: 0}
  workload:
    services:
      - name: rest
        command: [sh, -c, "exec sleep 100000"]
        environment: {PASSWORD: hunter2, TOKEN: "secret:token"}
END
expect 0 memories --quiet deploy "$test_dir/work.yaml"
id=$(memories show work --json | python3 -c 'import json, sys; print(json.load(sys.stdin)["id"])')
contains "$id" standalone-local-

# ---- one node ----

expect 0 memories plan --deployment work --detailed-exitcode
equal "$out" "Plan for $id: 0 operations"
expect 0 memories plan work "$test_dir/work.yaml" --detailed-exitcode
equal "$out" "Plan for $id: 0 operations"
set -- work --set 'workload.services[0].restart=never' --set 'workload.services[0].environment.PASSWORD=hunter3' \
    --set 'workload.services[0].environment.MORE=hunter4' --secret token --set 'workload.ports=[8123]'
expect 2 memories plan "$@" --detailed-exitcode
contains "$out" "update node/node1 (local.node)"
contains "$out" "change workload.services[rest].restart: (none) -> never"
contains "$out" "change workload.services[rest].environment.PASSWORD: (secret, changed)"
contains "$out" "change workload.services[rest].environment.TOKEN: (secret, changed)"
contains "$out" "change workload.services[rest].environment.MORE: (none) -> (secret)"
contains "$out" "change workload.ports: (none) -> [8123]"
case $out in *bootstrap*) fail "a change is told twice: $out" ;; esac
contains "$out" "restart node1"
plan=$out
expect 0 memories plan "$@" --json
equal "$(pick '[(c["input"], c["before"], c["after"]) for c in d["operations"][0]["changes"] if "secret" not in c]' "$out")" \
    "[('bootstrap.services[rest].restart', 'always', 'never'), ('bootstrap.ports', [], [8123])]"
equal "$(pick 'd["restarts"], d["data_loss"], d["deleted_data"]' "$out")" \
    "([{'node': 'node1', 'key': 'node/node1', 'turn': 1, 'replaced': False}], [], [])"
case $plan$out in *hunter*) fail "a secret is shown: $plan$out" ;; esac

# --reveal shows all but the values of secrets.
printf hunter5 >"$test_dir/token"
set -- work --set 'workload.services[0].environment.PASSWORD=other' --secret "token=$test_dir/token" --reveal
expect 0 memories plan "$@"
contains "$out" "change workload.services[rest].environment.PASSWORD: hunter2 -> other"
contains "$out" "change workload.services[rest].environment.TOKEN: (secret, changed)"
expect 0 memories plan "$@" --json
contains "$out" '"PASSWORD":"other"'
case $out in *hunter5* | *"$(memories show work --reveal token)"*) fail "a secret is shown: $out" ;; esac

# A key without an effect is told, and does not count.
expect 0 memories plan work --set 'workload.services[0].restart=always' --detailed-exitcode
equal "$out" "Plan for $id: 0 operations
change workload.services[rest].restart: (none) -> always
this changes only the configuration on record"

# Errors of every kind are 1 there, and nothing else is.
expect 1 memories plan --detailed-exitcode
expect 1 memories plan "$test_dir/none.yaml" --detailed-exitcode
expect 1 memories plan --deployment work --set 'workload.servcies=1' --detailed-exitcode
expect 2 memories plan "$test_dir/work.yaml" --detailed-exitcode

expect 0 memories update work --set 'workload.services[0].restart=never' --set 'workload.services[0].environment.PASSWORD=hunter3'
contains "$err" "change workload.services[rest].environment.PASSWORD: (secret, changed)
change workload.services[rest].restart: (none) -> never
update node/node1
restart node1
"
contains "$(memories events work)" ": workload.services[rest].environment.PASSWORD, workload.services[rest].restart"
expect 0 memories update work --set 'workload.services[0].environment.PASSWORD=hunter4' --reveal
contains "$err" "change workload.services[rest].environment.PASSWORD: hunter3 -> hunter4"
lacks -r hunter "$MEMORIES_STATE_DIR"/memories.db* || fail "a value is stored in clear"
expect 0 memories rollback work 1 --dry-run --reveal
contains "$out" "change workload.services[rest].environment.PASSWORD: hunter4 -> hunter2"
expect 0 memories --quiet rollback work
contains "$(memories export work --reveal)" "PASSWORD: hunter3"
expect 0 memories releases work
contains "$out" "rollback to 2: workload.services[rest].environment.PASSWORD: (secret, changed)"
contains "$(memories events work)" ": to release 2"
expect 0 memories --quiet update work --set 'workload.services[0].restart=always'
equal "$err" ""
if can_isolate; then
    expect 0 memories plan --deployment work --set isolation=namespace
    contains "$out" "data will be lost: node1 ("
    contains "$out" "isolation changed; this can't be undone"
    expect 0 memories update work --set isolation=namespace --allow-data-loss
    contains "$err" "can't be undone: the data stored on node1 will be deleted: isolation changed"
else
    skip_part "no namespaces: $why_not"
fi
expect 0 memories --quiet delete work

# ---- what is shipped changes no resource, and counts all the same ----

mkdir "$test_dir/app"
expect 0 memories --quiet deploy "$test_dir/work.yaml" --set "workload.directory=$test_dir/app"
expect 0 memories plan work --detailed-exitcode
expect 2 memories plan work --secret token --set 'workload.services[0].command[2]=exec sleep 9' --detailed-exitcode
contains "$out" ": 0 operations
change workload.services[rest].command[2]: (secret, changed)
change workload.services[rest].environment.TOKEN: (secret, changed)"
expect 2 memories plan work --secret token --detailed-exitcode
expect 1 memories --quiet update work --set 'workload.release=["false"]' --no-rollback
expect 2 memories plan work --detailed-exitcode
contains "$out" "ship the version on record"
contains "$(memories releases work)" "(has not worked yet)"
contains "$(memories export work --reveal)" "# bundle:... refers to stored files"
expect 0 memories --quiet delete work

# ---- a cluster: one after the other; and a member that goes takes what it stores with it ----

if command -v etcd >/dev/null; then
    expect 0 memories --quiet deploy "$srcdir/examples/consensus.yaml" --provider local --set isolation=process --name agree
    expect 0 memories plan --deployment agree --set logging.level=debug
    contains "$out" "info -> debug"
    contains "$out" "restart node1, then node2, then node3"
    expect 0 memories export agree --json
    pick 'json.dumps({**d, "config": {**d["config"], "consensus": {"algorithm": "raft", "min_nodes": 1}, "node_specs": d["config"]["node_specs"][:1]}})' \
        "$out" >"$test_dir/one.json"
    expect 0 memories plan --deployment agree "$test_dir/one.json"
    contains "$out" "data will be deleted: node3 ("
    contains "$out" "is not wanted any more; this can't be undone"
    expect 0 memories --quiet delete agree
else
    skip_part "a cluster (etcd is not installed)"
fi

# ---- services of a swarm ----

why_not=$(need_swarm) || skip_rest "a swarm: ${why_not#skipped: }"
cat >"$test_dir/swarm.yaml" <<'END'
topology: swarmed
provider: local
name: swarm
config:
  swarm: {manager_nodes: 1, worker_nodes: 1}
  update: {watch_s: 2}
  services:
    - {name: web, image: memories-server, replicas: 2, env: {PASSWORD: hunter2}, ports: [{published: 8000}]}
END
expect 0 memories --quiet deploy "$test_dir/swarm.yaml"
expect 2 memories plan --deployment swarm --set 'services[0].env.PASSWORD=hunter3' --set 'services[0].replicas=1' --detailed-exitcode
equal "$(printf '%s\n' "$out" | sed 1d)" "change service web: env.PASSWORD, replicas; its tasks are replaced
   env.PASSWORD: (secret, changed)
   replicas: 2 -> 1"
expect 0 memories update swarm --set 'services[0].replicas=1'
contains "$err" "change service web: replicas: 2 -> 1"
