#!/bin/sh
# start.sh - after a reboot the agent starts what ran before, and nothing else; other nodes that are off follow `healing`
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/gated.sh"

# deploy NAME HEALING
deploy() {
    gated "$@"
    expect 0 memories deploy "$test_dir/$1.yaml" --name "$1"
}

# await_off NAME - switches it off while no agent runs
await_off() {
    switch_off "$1"
    wait_until 20 is_listed "$1" stopped
}

# The leases on record are from an earlier boot. install_booted.sh has a real one.
reboot() {
    python3 -Sc 'import sqlite3, sys
with sqlite3.connect(sys.argv[1]) as store:
    store.execute("UPDATE deployments SET lease_owner = json_set(lease_owner, ?, ?)", ("$.boot", "former"))
' "$MEMORIES_STATE_DIR/memories.db"
}

touch "$gate"
deploy unhealed false
deploy healed '{after: 1h}'
deploy resting true
expect 0 memories stop resting

# ---- A reboot: at once, whatever `healing` says. Killed meanwhile, it goes on with its own work at once ----

await_off unhealed
await_off healed
reboot
rm "$gate"
agent_start
wait_until 30 events_have healed "starting the nodes, which were running before this machine was restarted"
wait_until 30 is_listed healed starting
wait_until 30 is_listed unhealed starting
agent_kill
touch "$gate"
agent_clock_ahead 120
agent_start
wait_until 30 events_have healed "resuming the agent's change"
wait_until 30 is_listed healed running
wait_until 30 is_listed unhealed running
agent_stop
! agent_has_logged "the agent will resume it in" || fail "its own work has got a grace"

# ---- Nodes that go off otherwise ----

await_off unhealed
await_off healed
agent_start
has_noticed() { grep -qs off_since_ms "$MEMORIES_STATE_DIR/agent/deployments/$(id_of healed)/health.json"; }
wait_until 30 has_noticed
agent_stop
is_listed healed stopped || fail "it has not waited: $(memories list)"

agent_clock_ahead 7200
agent_start
wait_until 30 events_have healed "starting the nodes, which have been off for 1h"
wait_until 30 is_listed healed running
agent_stop
is_listed unhealed stopped || fail "healing is off: $(memories list)"
is_listed resting stopped || fail "a person has stopped it: $(memories list)"
