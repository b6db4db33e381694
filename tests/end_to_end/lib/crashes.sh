# shellcheck shell=sh disable=SC2154 # what tests/env.sh defines
# crashes.sh - kills commands at commits of their store (core/store/store.h), and loses local nodes; sourced

# killed_at POINT ARGUMENT…: $code is 137, or 0 if the command has fewer points
killed_at() {
    crash_at=$1 code=0
    shift
    MEMORIES_CRASH_AT=$crash_at "$builddir/tests/end_to_end/memories-crash" "$@" >"$test_dir/killed.log" 2>&1 || code=$?
    [ $code = 137 ] || [ $code = 0 ] || fail "the command has ended with $code: $(cat "$test_dir/killed.log")"
}

ask_store() { sqlite3 -cmd '.timeout 10000' "$MEMORIES_STATE_DIR/memories.db" "$1"; }

# phase_of NAME WORK: the recorded phase of "migration" or "restoring"
phase_of() { ask_store "SELECT membership ->> '$.$2.phase' FROM deployments WHERE name = '$1'"; }
has_phase() { [ "$(phase_of "$1" "$2")" = "$3" ]; }

recorded_progress() {
    ask_store "SELECT state, count(*) FROM resources WHERE state IN ('ready', 'stopped') GROUP BY state;
        SELECT membership ->> '$.restoring.phase', membership ->> '$.migration.phase' FROM deployments"
}

# kill_until CONDITION ARGUMENT…: repeats the command, and kills it one commit later each time. Recorded progress
# shortens the next run, so the count then starts again.
kill_until() {
    kill_condition=$1 kill_point=0 known_progress=
    shift
    until $kill_condition; do
        [ "$(recorded_progress)" = "$known_progress" ] || kill_point=0 known_progress=$(recorded_progress)
        kill_point=$((kill_point + 2))
        killed_at $kill_point "$@"
        equal "$code" 137
    done
}

node_directory() { echo "$MEMORIES_STATE_DIR/local/$(memories show "$1" --json | jq -r .deployment_id)/nodes/$2"; }

# lose_node NAME NODE: the node's programs end, and its disk is deleted
lose_node() {
    lost_directory=$(node_directory "$@")
    if supervisor=$(pgrep --oldest -f "^[^ ]*memories-node .*$lost_directory"); then
        kill "$supervisor"
        wait_until 60 test ! -e "/proc/$supervisor"
    fi
    rm -r "$lost_directory"
}
