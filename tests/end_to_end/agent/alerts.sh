#!/bin/sh
# alerts.sh - what the agent tells of without acting: alerts and lasting trouble; and that old logs go
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/inbox.sh"

echo "$inbox_url/all" >"$test_dir/url"
has_told() { grep -qF -- "$1" "$inbox/all" 2>/dev/null; }
id_of() { memories show "$1" --json | grep -o '"id":"[^"]*"' | sed -n 1p | cut -d '"' -f 4; }

cat >"$test_dir/web.yaml" <<END
topology: standalone
provider: local
config:
  isolation: process
  healing: false
  workload: {command: [sh, -c, 'echo long ago; exec sleep 1000']}
  logging: {retention_days: 30}
  monitoring: {alerts: [{type: memory, threshold: 0.0001, duration: 1, notify: [memory@example.com]}]}
END
expect 0 memories deploy "$test_dir/web.yaml" --name web
contains "$err" "monitoring.alerts"
case $err in *"no mail"*) fail "a note says that nobody is told: $err" ;; esac
node=$MEMORIES_STATE_DIR/local/$(id_of web)/nodes/node1
memory=alerts/memory/0.0001/1

# A provider with metrics only. Its mean over five minutes is 12: per cent, gigabytes or bytes a second.
cat >"$test_dir/other.yaml" <<END
topology: fake
provider: fake
config:
  monitoring:
    alerts: [{type: cpu, threshold: 12}, {type: disk, threshold: 11}, {type: memory, threshold: 70}]
END
expect 0 memories deploy "$test_dir/other.yaml" --name other

agent_clock 600
agent_start --webhook-file "$test_dir/url"
wait_until 20 has_told "[other] problem: disk of node1 was at 12.0 bytes per second over 300 s, above the alert threshold of 11 bytes per second"
wait_until 20 has_told "[other] problem: some alerts in monitoring.alerts can't be evaluated: a memory alert requires"
expect 0 memories update other --set hardware.memory.ram=16
wait_until 20 has_told "[other] problem: memory of node1 was at 75.0 % over 300 s, above the alert threshold of 70 %"
wait_until 20 notices_are all alerts/unwatched "begun over"
expect 0 memories update other --set 'fake.load={}'
wait_until 20 notices_are all alerts/disk/11/300 "begun over"
equal "$(notices all alerts/cpu/12/300)" ""

# A status that can't be asked for
objects=$MEMORIES_STATE_DIR/fake/$(id_of other).json
cp "$objects" "$test_dir/objects"
is_damaged() { echo damaged >"$objects" && has_told "$1"; }
wait_until 20 is_damaged "[other] problem: the deployment's status has been unknown for"
mv "$test_dir/objects" "$objects"
wait_until 20 notices_are all health/unknown "begun over"
expect 0 memories delete other

# The node raises its alert itself. That it can't say so while it hangs does not end the alert.
wait_until 30 mails_are memory@example.com "[web] problem: memory of node1 was at" 1
supervisor=$(pgrep -o -f "memories-node.*$node")
workload=$(pgrep -P "$supervisor")
kill -STOP "$workload"
wait_until 30 has_told "[web] problem: the deployment has been unhealthy for"
# Without the supervisor's word the workload is not known to work either.
kill -STOP "$supervisor"
for _ in 1 2 3; do # so long that visits see the silence
    contains "$(memories status web --json)" '"silent_nodes":["node1"]'
done
equal "$(notices all health/unwell)" begun
kill -CONT "$supervisor" "$workload"
wait_until 30 notices_are all health/unwell "begun over"
equal "$(notices all $memory)" begun
expect 0 memories stop web
wait_until 20 notices_are all $memory "begun over"
has_told ", because the deployment is no longer supposed to be running: memory of node1" || fail "no reason: $(cat "$inbox/all")"
equal "$(mails memory@example.com "well")" 0

# The logs of a node that is off expire, too.
contains "$(memories logs web)" "long ago"
touch -d '31 days ago' "$node/log/workload.log"
has_expired() { ! grep -aq 'long ago' "$node/log/workload.log"; }
wait_until 30 has_expired
agent_stop
expect 0 memories start web
has_one_line() { [ "$(memories logs web --service workload | tr '\0' @ | sed 's/.*| //' | grep -v '^==>')" = "long ago" ]; }
wait_until 20 has_one_line
