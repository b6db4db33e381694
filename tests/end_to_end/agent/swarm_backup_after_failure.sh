#!/bin/sh
# swarm_backup_after_failure.sh - a backup that is killed while it stops a swarm's services repeats no failed update
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/agent_backups.sh"
need_swarm

# The service ignores its stop signal, so the backup has to wait for it.
cat >"$test_dir/one.yaml" <<END
topology: swarmed
provider: local
name: one
config:
  swarm: {manager_nodes: 1, worker_nodes: 1, min_nodes: 1}
  healing: false
  update: {watch_s: 0}
  backup: {every: 1d, to: "$vault", prove_every: false}
  services:
    - {name: store, image: memories-server, volumes: [{name: kept, path: /kept}], placement: {node: worker-1},
       stop_signal: SIGWINCH, stop_timeout_ms: 15000}
END
expect 0 memories deploy "$test_dir/one.yaml"
id=$(id_of one)
# shellcheck disable=SC2034 # for `engine`
secrets=$MEMORIES_STATE_DIR/secrets/$id

echo "    - {name: broken, image: memories-server, command: [/nonexistent]}" >>"$test_dir/one.yaml"
expect 1 memories update one "$test_dir/one.yaml" --no-rollback
failures() { memories events one --json | jq -s 'flatten | map(select(.event == "failed")) | length'; }
equal "$(failures)" 1

has_services() { [ "$(engine manager-1 /services | jq -r '[.[].Spec.Name] | sort | join(" ")')" = "$1" ]; }
on_day 0
wait_until 60 has_services broken
maker=$(pgrep -P "$agent_pid")
kill -STOP "$maker"
agent_kill
kill -KILL "$maker"

on_day 0
wait_until 120 events_have one "which was interrupted"
wait_until 180 state_is .backup.last_number 1
agent_stop
has_services "broken store" || fail "the stopped service was not started again"
equal "$(failures)" 1
