#!/bin/sh
# rollback.sh - a configuration that does not work is taken back, its cause is shown, and no data is lost for it
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"

command -v python3 >/dev/null || skip "python3 is not here to read JSON"

cat >"$test_dir/work.yaml" <<'END'
topology: standalone
provider: local
name: work
config:
  isolation: process
  update: {watch_s: 0}
  workload:
    command: [sh, -c, 'echo "$PASSWORD $TOKEN" >>%d/began; exec sleep 100000']
    environment: {PASSWORD: first, TOKEN: "secret:token"}
    restart: never
END
cat >"$test_dir/broken.yaml" <<'END'
topology: standalone
provider: local
config:
  isolation: process
  update: {watch_s: 0}
  workload:
    command: [sh, -c, 'echo "fatal: no such table"; exit 7']
    environment: {PASSWORD: second, TOKEN: "secret:token"}
    restart: never
END
printf 'old-token' >"$test_dir/old"
printf 'new-token' >"$test_dir/new"
expect 0 memories --quiet deploy "$test_dir/work.yaml" --secret "token=$test_dir/old"
id=$(memories show work --json | python3 -c 'import json, sys; print(json.load(sys.stdin)["id"])')
began=$MEMORIES_STATE_DIR/local/$id/nodes/node1/data/began
# has_begun LINE…: these lines have been written to the same file
has_begun() { [ "$(cat "$began" 2>/dev/null)" = "$(printf '%s\n' "$@")" ]; }
wait_until 10 has_begun "first old-token"
before=$(memories export work)

# ---- back, with secrets and data; the cause is shown ----

expect 1 memories update work "$test_dir/broken.yaml" --secret "token=$test_dir/new"
contains "$err" "(exit 7"
contains "$err" "fatal: no such table"
contains "$err" "rolling back to the last working configuration,"
contains "$err" "$id was rolled back to its last working configuration, and is healthy"
case $err in *"memories resume"*) fail "nothing is left to be resumed: $err" ;; esac
wait_until 10 has_begun "first old-token" "first old-token"
equal "$(memories export work)" "$before"
equal "$(memories show work --reveal token)" old-token
expect 0 memories status work --exit-code
expect 0 memories show work --audit
contains "$out" "roll back"

expect 1 memories update work "$test_dir/broken.yaml" --rollback --json
equal "$(printf '%s\n' "$err" | tail -n 1 | python3 -c 'import json, sys
error = json.load(sys.stdin)["error"]
print("fatal: no such table" in error["output"], "deployment_id" in error, "others" in error)')" "True False False"

# The cause of a crash is shown even if a long stack trace follows it.
expect 1 memories update work --set 'workload.command=[sh, -c, "echo panic: no node; seq 2000; exit 2"]'
contains "$err" "panic: no node
    ...
    1991"

# A program that can't even be started is a failure of the provider, which leaves the node off.
printf '#!/no/such/shell\n' >"$test_dir/script"
chmod +x "$test_dir/script"
expect 4 memories update work --set "workload.command=[$test_dir/script]"
contains "$err" "can't execute $test_dir/script"
contains "$err" "after #! in the first line does not exist"
equal "$(memories export work)" "$before"
expect 0 memories status work --exit-code

# A health check that never passes ends the update when the start period is over.
expect 1 memories update work --set 'workload.health={port: 9, start_period_s: 0}'
contains "$err" "workload on node1 is running, but did not become healthy within its start period"
case $err in *"correct the "*"correct the "*) fail "the advice is given twice: $err" ;; esac
contains "$err" ":9: "
equal "$(memories export work)" "$before"

# A program that is not restarted has the same time, although it has been running for longer by now.
began_s=$(date +%s)
expect 1 memories update work --set 'workload.health={port: 9, start_period_s: 0}'
[ $(($(date +%s) - began_s)) -ge 5 ] || fail "the health check had no time: $err"

# A configuration that is refused changes nothing, and there is nothing to go back from.
expect 3 memories update work --set workload.restart=sometimes --rollback
case $err in *"rolling back"*) fail "it went back from nothing: $err" ;; esac
expect 2 memories update work "$test_dir/broken.yaml" --rollback --no-rollback

# ---- also in the background, and when an interrupted update is resumed ----

expect 0 memories update work "$test_dir/broken.yaml" --no-wait
expect 0 memories wait work --timeout 2m --json
contains "$err" "the last update of $id was rolled back: workload on node1 has exited and will not be restarted (exit 7)"
contains "$(pick 'd["rolled_back"]' "$out")" "(exit 7)"
equal "$(memories export work)" "$before"
expect 0 memories show work
contains "$out" "Rolled Back: workload on node1"

expect 1 memories --quiet update work "$test_dir/broken.yaml" --fault local:update:1:failed
expect 1 memories resume work
contains "$err" "fatal: no such table"
contains "$err" "was rolled back to its last working configuration, and is healthy"
equal "$(memories export work)" "$before"

# What has worked is the way back also if the deployment was stopped since, and start finishes an update too.
expect 0 memories --quiet update work --set workload.environment.PASSWORD=latest
after=$(memories export work)
expect 0 memories --quiet stop work
expect 0 memories --quiet update work "$test_dir/broken.yaml" --rollback
expect 1 memories --quiet start work
contains "$err" "was rolled back to its last working configuration, and is healthy"
equal "$(memories export work)" "$after"

# A return counts only when it has worked.
expect 1 memories --quiet update work "$test_dir/broken.yaml" --fault local:update:2:failed
contains "$err" "could not be rolled back"
equal "$(pick '"rolled_back" in d' "$(memories show work --json)")" False
expect 0 memories --quiet resume work
contains "$(memories show work)" "Rolled Back: workload on node1"

# The wish ends when the update has worked.
expect 0 memories --quiet update work --set workload.environment.PASSWORD=kept --no-wait
expect 0 memories wait work --timeout 2m --json
equal "$(pick '"rolled_back" in d' "$out")" False
after=$(memories export work)
expect 1 memories --quiet resume work --fault standalone:converge:1:failed
equal "$(memories export work)" "$after"
expect 0 memories --quiet update work "$test_dir/work.yaml"

# ---- with --no-rollback the new configuration stays; the last one that worked is still known then ----

expect 1 memories --quiet update work "$test_dir/broken.yaml" --no-rollback
expect 0 memories export work --json
equal "$(pick 'd["config"]["workload"]["restart"]' "$out")" never
different "$(memories export work)" "$before" "it went back unasked"
expect 1 memories status work --exit-code
expect 1 memories --quiet update work --set workload.environment.PASSWORD=third --rollback
contains "$err" "was rolled back to its last working configuration, and is healthy"
equal "$(memories export work)" "$before"
expect 0 memories status work --exit-code

# It can be asked for later, by itself, and after an update that worked too.
expect 1 memories --quiet update work "$test_dir/broken.yaml" --no-rollback
contains "$err" "or roll back to the last working configuration with: memories update $id --rollback"
expect 0 memories --quiet update work --rollback
equal "$(memories export work)" "$before"
expect 0 memories --quiet update work --set workload.environment.PASSWORD=third
after=$(memories export work)
expect 0 memories --quiet update work --rollback
equal "$(memories export work)" "$before"
expect 0 memories --quiet update work --rollback
equal "$(memories export work)" "$after"

# A secret alone is taken back too, and the configuration stays the latest one.
expect 1 memories --quiet update work --secret "token=$test_dir/new" --fault standalone:converge:1:failed
equal "$(memories show work --reveal token)" old-token
equal "$(memories export work)" "$after"

# An update that changes nothing has nothing to go back from.
expect 0 memories --quiet update work --set workload.environment.PASSWORD=fourth
after=$(memories export work)
expect 1 memories --quiet update work --fault standalone:converge:1:failed
equal "$(memories export work)" "$after"
expect 0 memories --quiet resume work

# A failure that leaves the node running says nothing about the configuration: it stays, to be resumed.
expect 1 memories --quiet update work --set workload.environment.PASSWORD=fifth --fault local:update:1:failed
expect 0 memories --quiet resume work
wait_until 10 grep -qx "fifth old-token" "$began"

# A deployment that has never worked has nothing to go back to.
expect 1 memories --quiet deploy "$test_dir/broken.yaml" --name never --keep-on-failure
expect 1 memories wait never --timeout 5m
contains "$err" "will not become running: its last change failed"
expect 0 memories wait never --for status=failed
expect 1 memories --quiet update never "$test_dir/broken.yaml" --rollback
contains "$err" "could not be rolled back to its last working configuration: "
contains "$err" "has no earlier working configuration"
expect 1 memories --quiet update never --rollback
contains "$err" "has no earlier working configuration"
expect 0 memories --quiet delete never

# A way back that fails does not advise going back: that would lead to the configuration which was just left.
expect 0 memories --quiet deploy "$test_dir/work.yaml" --name spoilt \
    --set "workload.command=[sh, -c, 'test ! -e $test_dir/spoilt && exec sleep 100000']"
expect 0 memories --quiet update spoilt --set workload.environment.PASSWORD=second
touch "$test_dir/spoilt"
expect 1 memories --quiet update spoilt --rollback
contains "$err" "correct the configuration with: memories update"
case $err in *--rollback*) fail "it advises what has just failed: $err" ;; esac
expect 0 memories --quiet delete spoilt

# ---- never over data ----

if can_isolate; then
    expect 1 memories --quiet update work "$test_dir/broken.yaml" --set isolation=namespace --allow-data-loss --rollback
    contains "$err" "fatal: no such table"
    contains "$err" "$id could not be rolled back to its last working configuration: the change replaces node1 of $id, and the data stored there will be lost"
    contains "$err" "the deployment is left in its current state"
    expect 0 memories export work
    contains "$out" "isolation: namespace"
else
    skip_part "no namespaces: $why_not"
fi
expect 0 memories --quiet delete work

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
    - {name: web, image: memories-server, replicas: 2, ports: [{published: 8000}]}
END
expect 0 memories --quiet deploy "$test_dir/swarm.yaml"
expect 1 memories update swarm --set 'services[0].command=[/none]'
contains "$err" "the update of service web stopped at its first failure"
contains "$err" "was rolled back to its last working configuration, and is healthy"
expect 0 memories services swarm --json
equal "$(pick "[(s['running'], s['status']) for s in d]" "$out")" "[(2, 'running')]"
