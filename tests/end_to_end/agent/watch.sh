#!/bin/sh
# watch.sh - the agent can be watched from outside, and a program that keeps crashing is still backed up
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/agent_backups.sh"
. "$srcdir/tests/end_to_end/lib/inbox.sh"

has_lines() { [ -e "$1" ] && [ "$(wc -l <"$1")" -ge "$2" ]; }

echo "systemd's watchdog is fed, and the heartbeat's URL is requested"
python3 -Suc 'import socket, sys
systemd = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
systemd.bind(sys.argv[1])
while True:
    print(systemd.recv(100).decode())' "$test_dir/notify" >"$test_dir/notified" &
systemd=$!
end_systemd() { kill "$systemd"; }
at_exit end_systemd
wait_until 20 test -S "$test_dir/notify"
echo "$inbox_url/beat-hunter2" >"$test_dir/beat"
echo "$inbox_url/all" >"$test_dir/hook"
agent_clock 300
export NOTIFY_SOCKET="$test_dir/notify" WATCHDOG_USEC=400000
agent_start --heartbeat-file "$test_dir/beat" --webhook-file "$test_dir/hook"
unset NOTIFY_SOCKET WATCHDOG_USEC
wait_until 20 has_lines "$test_dir/notified" 4
equal "$(uniq "$test_dir/notified" | paste -sd ' ')" "READY=1 WATCHDOG=1"
wait_until 20 has_lines "$inbox/beat-hunter2.asked" 2

echo "a URL that is refused is reported, and not shown"
touch "$inbox/beat-hunter2.status"
wait_until 30 notices_are all heartbeat begun
rm "$inbox/beat-hunter2.status"
wait_until 30 notices_are all heartbeat "begun over"
cat "$agent_log" "$inbox/all" | lacks hunter2
agent_stop

echo "backups go on while the program keeps crashing, and push out none from before"
cat >"$test_dir/one.yaml" <<END
topology: standalone
name: one
config:
  isolation: process
  healing: false
  workload: {command: [sh, -c, 'test ! -e bad && exec sleep infinity']}
  backup: {every: 1d, to: "$vault", keep: 1, prove_every: false}
END
expect 0 memories deploy "$test_dir/one.yaml"
id=$(id_of one)
data=$MEMORIES_STATE_DIR/local/$id/nodes/node1/data
echo green >"$data/colour"
on_day 0
await_backup 1
agent_stop
touch "$data/bad"
agent_clock 20000
agent_start
has_later_ones() { state_is '.backup.last_number >= 3' true && [ "$(numbers | wc -w)" = 2 ]; }
wait_until 120 has_later_ones
[ -n "$(file_of 1)" ] || fail "the last backup of the working program is gone: $(numbers)"
await_event "could not be started again"
expect 0 memories delete one
agent_stop
