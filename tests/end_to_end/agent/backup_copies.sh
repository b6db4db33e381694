#!/bin/sh
# backup_copies.sh - each backup is handed to the user's command, until that has ended well
. "${srcdir:-.}/tests/env.sh"
command -v rclone >/dev/null || skip "rclone is not installed"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
cloud_alone
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/agent_backups.sh"

far=$test_dir/far
printf '[far]\ntype = local\n' >"$test_dir/rclone.conf"
export RCLONE_CONFIG="$test_dir/rclone.conf"
# Does what the file `mood` says, and then copies its first argument.
cat >"$test_dir/copier" <<END
#!/bin/sh
. "$test_dir/mood"
cp "\$1" "$far" && basename "\$1" | cut -d . -f 3 >>"$test_dir/copied"
END
chmod +x "$test_dir/copier"
mood() { echo "$1" >"$test_dir/mood.new" && mv "$test_dir/mood.new" "$test_dir/mood"; }
await_copy() { wait_until 30 state_is .backup.copied_number "$1"; }
has_ended() { ! grep -qs '^State:.[^Z]' "/proc/$(cat "$test_dir/child")/status"; }
hang="sleep infinity & echo \$! >$test_dir/child.new; mv $test_dir/child.new $test_dir/child; wait"

echo "rclone gets the file, whatever its path has in it"
deploy_one 'exec sleep infinity' "prove_every: false, copy: [rclone, copy, '%f', 'far:$far']"
on_day 0
await_copy 1
cmp "$(file_of 1)" "$far"/*
await_event "copied the backup $(file_of 1) with the program rclone"
equal "$(grep -F "$(file_of 1)" "$agent_log" | grep -o ': \(done\|cop[a-z]*\)' | paste -sd '')" ": copying: copied"
state_is '.backup.copied_ms >= .backup.last_ms' true || fail "the time of the copy is not known"

echo "a program that is missing is told"
expect 0 memories update one --set "backup.copy=[$test_dir/missing]"
on_day 1
await_event "can't run $test_dir/missing: No such file or directory"

echo "its output is kept from the log and the events, and backups go on"
mood 'echo "$2 is refused"; exit 7'
echo 'hunter2 %f%%; $(false)' >"$test_dir/token"
expect 0 memories update one --set "backup.copy=[$test_dir/copier, '%f', 'secret:token']" --secret token="$test_dir/token"
output=$MEMORIES_STATE_DIR/agent/deployments/$id/copy.log
wait_until 30 agent_has_logged "copier exited with code 7; the program's last output is in $output"
equal "$(stat -c %a "$output") $(cat "$output")" '600 hunter2 %f%%; $(false) is refused'
on_day 2
await_backup 3
case $(memories events one; cat "$agent_log"; state .) in *hunter2*) fail "an argument is told" ;; esac

echo "when it works again it gets those that it has missed, in their order, without a new backup"
mood :
await_copy 3
equal "$(paste -sd ' ' "$test_dir/copied")" "000002 000003"
equal "$(numbers)" "1 2 3"
wait_until 30 test ! -e "$output"

echo "it does not outlive an agent that ends or is killed, and the next one begins again"
mood "$hang"
on_day 3
for end in agent_stop agent_kill; do
    wait_until 30 test -e "$test_dir/child"
    $end
    wait_until 30 has_ended
    rm "$test_dir/child"
    [ $end = agent_stop ] || mood :
    on_day 3
done
await_copy 4
equal "$(numbers "$far")" "1 2 3 4"

echo "it is ended when its time is over"
agent_stop
mood "$hang"
expect 0 memories update one --set backup.copy_timeout=1s
on_day 4
await_event "copier timed out after 1s (if copying a backup takes longer, raise \`backup.copy_timeout\`)"
agent_stop
wait_until 30 has_ended

echo "the copies catch up, even if a backup is due at each visit"
mood "exit 1"
expect 0 memories update one --set backup.copy_timeout=null --set backup.every=1s
on_day 4
wait_until 30 state_is '.backup.last_number >= 7' true
mood :
wait_until 30 state_is '.backup.copied_number == .backup.last_number' true
agent_stop

echo "the pause after a failure outlasts the agent's own work, and ends with an update"
expect 0 memories delete one
mood "exit 1"
deploy_one 'exec sleep infinity' "prove_every: false, copy: [$test_dir/copier, '%f']" --set workload.backup=null
on_day 0
wait_until 30 state_is '.copy.attempts >= 1' true
agent_stop
# Nine failures give a pause of an hour, and a backup that stops the workload changes the revision.
saved=$MEMORIES_STATE_DIR/agent/deployments/$id/backups.json
state ".copy += {attempts: 9, attempted_ms: $(date +%s)000} | .backup.last_ms = 0" >"$saved.new"
mv "$saved.new" "$saved"
revision=$(state .copy.revision)
agent_clock 10
agent_start
wait_until 30 state_is ".backup.last_number == 2 and .copy.revision > $revision" true
equal "$(state .copy.attempts)" 9
mood :
expect 0 memories update one --set backup.keep=5
await_copy 2
agent_stop
