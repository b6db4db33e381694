#!/bin/sh
# resume.sh - the agent finishes a person's work after a grace, and tells of changes that have failed
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/gated.sh"

is_gone() { memories list --json | lacks "\"name\":\"$1\""; }

gated gated false
touch "$gate"
for name in refused late doomed; do
    expect 0 memories deploy "$test_dir/gated.yaml" --name $name
done
rm "$gate"

# Four changes that a person leaves unfinished.
memories deploy "$test_dir/gated.yaml" --name cut >/dev/null 2>&1 &
command=$!
has_node() { memories events cut 2>/dev/null | finds node/node1; }
wait_until 20 has_node
kill $command
wait $command || :
is_listed cut interrupted || fail "not interrupted: $(memories list)"

expect 1 memories stop refused --fault local:power:1:denied
expect 0 memories stop late
! memories start late --timeout 1 || fail "it has started without its gate"
is_listed late failed || fail "not failed: $(memories list)"

# This build of the command leaves nothing to a process in the background.
expect 0 "$builddir/tests/end_to_end/memories-crash" delete doomed --no-wait
is_listed doomed interrupted || fail "not interrupted: $(memories list)"

# ---- It says what it will do, and waits ----

agent_start
wait_until 20 events_have cut "the last change is not finished; the agent will resume it in 10m"
wait_until 20 agent_has_logged "the deletion of the deployment was interrupted, and the agent will finish it at"
wait_until 20 agent_has_logged "the agent may retry during the next few hours"
wait_until 20 agent_has_logged "fix the cause, and continue with: memories resume"
agent_has_logged "the last stop failed: " || fail "the failure is not named"
agent_stop
! agent_has_logged resuming || fail "it has not waited"

# ---- The grace goes on while no agent runs. What it was killed in, it takes up again ----

agent_clock_ahead 1800
agent_start
wait_until 20 events_have cut "resuming the last change, which was interrupted"
wait_until 20 events_have late "resuming the last change, which failed"
agent_kill
touch "$gate"
agent_clock_ahead 3600
agent_start
wait_until 30 is_listed cut running
wait_until 30 is_listed late running
equal "$(count_events cut 'the agent will resume it in')" 1
is_listed doomed interrupted || fail "the deletion has not waited: $(memories list)"

# ---- A deletion is finished after a day, but not after a jump of the clock; a failure that lasts is left to people ----

agent_stop
agent_clock_ahead 100000
doomed_state=$MEMORIES_STATE_DIR/agent/deployments/$(memories show doomed --json | jq -r .id)
uptime_seen() { cat "$doomed_state"/*.json | jq '.resume.uptime_ms // empty'; }
seen=$(uptime_seen)
has_looked() { is_gone doomed || [ "$(uptime_seen)" != "$seen" ]; }
agent_start
wait_until 30 has_looked
agent_stop
equal "$(count_events doomed resuming)" 0
agent_clock 50000
agent_start
wait_until 30 is_gone doomed
agent_stop
is_listed refused failed || fail "not left alone: $(memories list)"
equal "$(count_events refused resuming)" 0
