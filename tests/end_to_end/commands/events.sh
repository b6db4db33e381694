#!/bin/sh
# events.sh - memories events: what was done to a deployment, and what another process is doing to it, until it is deleted
. "${srcdir:-.}/tests/env.sh"

printf '{topology: standalone, provider: local, config: {isolation: process, workload: {command: [sleep, infinity]}}}' >"$test_dir/one.yaml"
expect 0 memories deploy "$test_dir/one.yaml" --name one
id=$(printf '%s\n' "$out" | sed -n 's/^Deployment ID: //p')
expect 0 memories events one
contains "$out" "  deploy by "
contains "$out" "  create node/node1: done"
expect 0 memories events one --last 1
contains "$out" "  running by "
equal "$(printf '%s\n' "$out" | grep -c .)" 1
expect 4 memories events nobody

# Another process switches the node off and on, and removes it: the follower sees that, and ends by itself.
memories events one --follow --last 1 --json >"$test_dir/followed" &
follower=$!
wait_until 20 grep -q '"running"' "$test_dir/followed"
expect 0 memories stop one
wait_until 20 grep -q '"event":"stopped"' "$test_dir/followed"
expect 0 memories start one --no-wait
wait_until 20 sh -c "grep -c '\"event\":\"running\"' $test_dir/followed | grep -qx 2"
# The event comes a moment before the other process lets the deployment go.
is_free() { memories show one --json | lacks '"holder": *{'; }
wait_until 20 is_free
expect 0 memories delete one
wait $follower || fail "it ended with $?"
contains "$(cat "$test_dir/followed")" '"event":"stop","actor":"engine"'
contains "$(cat "$test_dir/followed")" '"event":"deleted"'

# What was done stays, under the whole id.
expect 0 memories events "$id" --follow
contains "$out" "  deleted by "
