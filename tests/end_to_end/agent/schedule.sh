#!/bin/sh
# schedule.sh - a slow deployment holds up no other one, and the agent gives way to a person
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/gated.sh"

expect 2 env MEMORIES_AGENT_CLOCK=soon "$MEMORIES_LIBEXEC_DIR/memories-agent"
contains "$err" "MEMORIES_AGENT_CLOCK does not have the form ORIGIN:SPEED"

# The deployments come after the agent. Only the first one waits for the gate.
agent_clock 60
agent_start
touch "$gate"
gated slow '{after: 1m}'
expect 0 memories deploy "$test_dir/slow.yaml" --name slow
expect 0 memories deploy "$test_dir/slow.yaml" --name quick --set "workload.command[2]=$test_dir"
slow=$(id_of slow)

rm "$gate"
switch_off slow
is_at_work() { memories list | finds 'slow.*starting the nodes'; }
wait_until 30 is_at_work

switch_off quick
wait_until 30 agent_has_logged "$(id_of quick): done: starting the nodes"
is_at_work || fail "the slow one is not at work any more: $(memories list)"

# ---- Its own work that leaves a deployment unhealthy is told of ----

# backdate_work MINUTES - leases keep real time
backdate_work() {
    python3 -Sc 'import sqlite3, sys
with sqlite3.connect(sys.argv[1], timeout=30) as store:
    store.execute("UPDATE deployments SET lease_since_ms = lease_since_ms - 60000 * ? WHERE id = ?", sys.argv[2:])' \
        "$MEMORIES_STATE_DIR/memories.db" "$1" "$slow"
}

at_work="and the agent has been starting the nodes"
equal "$(count_events slow "$at_work")" 0
backdate_work 5
wait_until 20 events_have slow "$at_work"
is_shown() { memories status slow --json | finds "incident since [^\"]*$at_work"; }
wait_until 20 is_shown

# ---- A person's command waits, and has the last word ----

memories restart slow >"$test_dir/restart" 2>&1 &
restart=$!
wait_until 20 grep -q "waiting for the agent, which is starting the nodes" "$test_dir/restart"
touch "$gate"
wait $restart || fail "restart: $(cat "$test_dir/restart")"
wait_until 20 events_say_over slow "$at_work"

rm "$gate"
switch_off slow
wait_until 60 is_at_work
expect 0 memories stop slow
contains "$err" "interrupting the agent, which is starting the nodes"
wait_until 20 agent_has_logged "$slow: postponed: "

# Its turn comes again before that of the other one, which takes several visits.
switch_off quick
has_started_twice() { [ "$(grep -c "$(id_of quick): done: starting the nodes" "$agent_log")" = 2 ]; }
wait_until 60 has_started_twice
is_listed slow stopped || fail "a person has stopped it: $(memories list)"

# ---- A person's command that hangs is told of ----

memories start slow >"$test_dir/start" 2>&1 &
start=$!
is_held() { memories list --json --name slow | finds '"holder"'; }
wait_until 20 is_held
backdate_work 120
wait_until 20 events_have slow "process $start of $(id -un)@"
events_have slow "has been working on the deployment for 2h" || fail "not for how long: $(memories events slow)"
touch "$gate"
wait $start || fail "start: $(cat "$test_dir/start")"
wait_until 20 events_say_over slow "has been working on the deployment"

# ---- What it has saved goes with the deployment, also if that is deleted while no agent runs ----

saved=$MEMORIES_STATE_DIR/agent/deployments
[ -d "$saved/$slow" ] || fail "nothing is saved of $slow"
expect 0 memories delete slow
wait_until 20 test ! -e "$saved/$slow"
agent_stop
[ -n "$(ls "$saved")" ] || fail "nothing is saved of the other one"
expect 0 memories delete quick
agent_start
is_empty() { prints_nothing ls "$saved"; }
wait_until 20 is_empty
agent_stop
