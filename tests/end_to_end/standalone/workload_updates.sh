#!/bin/sh
# workload_updates.sh - a changed workload takes effect on this machine, is watched, and goes back if it does not last
. "${srcdir:-.}/tests/env.sh"

cat >"$test_dir/work.yaml" <<'END'
topology: standalone
provider: local
name: work
config:
  isolation: process
  workload:
    command: [sh, -c, 'echo >>starts; exec sleep 100000']
END
expect 0 memories deploy "$test_dir/work.yaml"
node=$(echo "$MEMORIES_STATE_DIR"/local/*/nodes/node1)
change() { expect 0 memories update work --set "$1"; }
printf %s "$err" | lacks "monitoring the new version"

# ---- A new version is watched ----

# This one ends when it has worked for a while, however slow the machine is, and runs for ever when started again.
before=$(memories export work)
memories update work --set update.watch_s=3600 \
    --set 'workload.command=[sh, -c, "[ -e end ] && exec sleep 100000; until [ -e end ]; do sleep 0.1; done; exit 5"]' \
    --trace-plugin local --trace-file "$test_dir/trace" 2>"$test_dir/said" >/dev/null &
updating=$!
wait_until 20 grep -qsE 'up_ms[\\":]+([2-9][0-9]{3}|[0-9]{5})' "$test_dir/trace"
wait_until 20 grep -q "monitoring the new version for 3600 s" "$test_dir/said"
: >"$node/data/end"
if wait $updating; then fail "the update has succeeded: $(cat "$test_dir/said")"; fi
contains "$(cat "$test_dir/said")" "workload on node1 exited (exit 5) while its new version was being monitored"
contains "$(cat "$test_dir/said")" "was rolled back to its last working configuration"
equal "$(memories export work)" "$before"

# Ten seconds unless the key says otherwise. The key alone restarts nothing, and a start is not watched.
memories update work --set workload.environment.VERSION=two 2>"$test_dir/said" >/dev/null || fail "$(cat "$test_dir/said")"
starts=$(wc -l <"$node/data/starts")
[ $(($(date +%s) - $(stat -c %Y "$node/data/starts"))) -ge 9 ] || fail "it was not watched: $(cat "$test_dir/said")"
change update.watch_s=3600
equal "$(wc -l <"$node/data/starts")" "$starts"
expect 0 memories restart work
change update.watch_s=0

# ---- Commands run from the first one that has changed ----

say() { printf '[sh, -c, "echo %s >>said"]' "$1"; }
has_said() { equal "$(xargs <"$node/data/said")" "$1" && : >"$node/data/said"; }
change "workload.commands=[$(say one), $(say two)]"
has_said "one two"
rm "$node/run/commands.json" # as an earlier version has left its nodes
expect 0 memories restart work
has_said ""
expect 0 memories plan work --set "workload.commands=[$(say one), $(say new), $(say three)]"
contains "$out" "workload.commands[1]: this command and the commands after it run before the services start"
change "workload.commands=[$(say one), $(say new), $(say three)]"
has_said "new three"
expect 0 memories restart work
has_said ""

# One that fails takes the update back, with what the commands before it have done, and the node stays.
expect 1 memories update work --set "workload.commands=[$(say one), $(say bad), [sh, -c, 'echo no such table; exit 3']]"
contains "$err" "commands[2] (sh): exit 3"
contains "$err" "no such table"
contains "$err" "was rolled back to its last working configuration"
has_said "bad new three"
expect 1 memories update work --set "workload.commands=[$(say one), [sh, -c, 'echo half >>said; exit 3']]"
has_said "half new three"
change 'workload.commands=[]'
contains "$err" "workload.commands: the effects of the removed commands are not undone"
has_said ""

# ---- Files, services, ports and packages come, change and go ----

change 'workload.files=[{path: "%c/a", content: one}, {path: "%d/sub/b", content: one}, {path: "%d/c", content: one}]'
change 'workload.files[0]={path: "%c/a", content: two, mode: "0640"}'
equal "$(stat -c %a "$node/config/a") $(cat "$node/config/a")" "640 two"
echo more >>"$node/data/c"
change 'workload.files=[]'
contains "$err" "workload.files[%c/a]: is deleted, unless a program has changed it"
equal "$(env -C "$node" find config data/sub data/c -type f)" data/c
expect 0 memories update work --rollback
equal "$(cat "$node/config/a" "$node/data/sub/b")" twoone

expect 1 memories update work --set 'workload.packages=[{name: none, commands: [no-such-program]}]'
contains "$err" "not installed on this machine: no-such-program"

service() { printf '{name: %s, command: [sh, -c, "echo $$ >%s.pid; exec sleep 100000"]%s}' "$1" "$1" "${2:-}"; }
runs() { [ -s "$node/data/$1.pid" ] && kill -0 "$(cat "$node/data/$1.pid")" 2>/dev/null; }
change update.watch_s=1
change "workload={services: [$(service one), $(service two ', start_delay_ms: 2000')]}"
runs two || fail "a service that starts later was not waited for"
change update.watch_s=0
change "workload={services: [$(service one)]}"
runs two && fail "a service that was removed still runs"
expect 0 memories update work --rollback
wait_until 20 runs two

# What stands beside the services holds for those that do not say it themselves.
change 'workload={restart: never, environment: {A: all, B: all},
    services: [{name: one, command: [sh, -c, "echo $A $B >variables"], environment: {B: own}}]}'
wait_until 20 grep -qsx "all own" "$node/data/variables"

change "workload={restart: never, command: [sh, -c, 'echo >>once']}"
expect 1 memories update work --set workload.restart=always --set 'workload.health={start_period_s: 0}'
contains "$err" "workload on node1 keeps exiting (exit 0"

# ---- A node that is on its way down is not taken for one that runs ----

cat >"$test_dir/slow.yaml" <<'END'
topology: standalone
provider: local
config:
  isolation: process
  update: {watch_s: 0}
  workload:
    services:
      - name: slow
        stop_timeout_ms: 600000
        command: [sh, -c, 'trap "touch stopping; until [ -e go ]; do sleep 0.1; done; exit" TERM; echo >>slow; while :; do sleep 0.1; done']
END
expect 0 memories update work "$test_dir/slow.yaml"
wait_until 10 test -s "$node/data/slow"
without_watchdog
memories --quiet backup work "$test_dir/work.backup" &
saving=$!
wait_until 20 test -e "$node/data/stopping"
kill -KILL $saving
expect 137 wait $saving
memories resume work 2>"$test_dir/said" >/dev/null &
resuming=$!
wait_until 20 grep -q "waiting for node/node1" "$test_dir/said"
: >"$node/data/go"
wait $resuming || fail "resume has failed: $(cat "$test_dir/said")"
equal "$(wc -l <"$node/data/slow")" 2
expect 0 memories status work --exit-code
