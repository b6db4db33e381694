# shellcheck shell=sh disable=SC2154 # test_dir, agent_pid: of tests/env.sh and agent.sh
# agent_backups.sh - what the tests of the agent's backups share; sourced after agent.sh
#
# Their deployment is called "one", and has a backup each day. A minute of the agent takes a second, so a day never
# passes by itself: each backup is the test's doing.

vault="$test_dir/the vault's %f"
first_day_s=$(date +%s)

# on_day N [OPTION...] - the agent starts anew, N days after the test has begun
on_day() {
    [ -z "$agent_pid" ] || agent_stop
    MEMORIES_AGENT_CLOCK=$((first_day_s - $1 * (86400 / 59 + 1))):60
    export MEMORIES_AGENT_CLOCK
    shift
    agent_start "$@"
}

# deploy_one SCRIPT KEYS [OPTION...] - KEYS: more below `backup`. The data, in $data, are a file `colour`.
deploy_one() {
    cat >"$test_dir/one.yaml" <<END
topology: standalone
name: one
config:
  isolation: process
  healing: false
  workload:
    command: [sh, -c, '$1']
    environment: {PASSWORD: "secret:password"}
    backup: {before: ["true"]}
  backup: {every: 1d, to: "$vault", $2}
END
    shift 2
    expect 0 memories deploy "$test_dir/one.yaml" "$@"
    id=$(memories show one --json | jq -r .id)
    data=$MEMORIES_STATE_DIR/local/$id/nodes/node1/data
    echo green >"$data/colour"
}

# file_of NUMBER
file_of() { find "$vault" -ignore_readdir_race -name "one.$id.$(printf %06d "$1").*Z.backup" -o -name "one.$id.$(printf %06d "$1").*Z.empty.backup"; }

# numbers [DIRECTORY] - "1 2 5"
numbers() { ls "${1:-$vault}" | sed -n "s/^one\.$id\.0*\([0-9]*\)\..*backup$/\1/p" | paste -sd ' '; }
has_numbers() { [ "$(numbers "${2:-}" 2>/dev/null)" = "$1" ]; }

# state FILTER - of the saved states of the duties
state() { jq -r "$1" "$MEMORIES_STATE_DIR/agent/deployments/$id/backups.json"; }
state_is() { [ "$(state "$1" 2>/dev/null)" = "$2" ]; }

# await_backup NUMBER
await_backup() { wait_until 30 state_is '.backup | "\(.last_number) \(.attempts)"' "$1 null"; }
await_event() { wait_until 30 events_have one "$1"; }

command -v jq >/dev/null || skip "jq is not installed"
