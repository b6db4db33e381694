#!/bin/sh
# stalled_disk.sh - a disk of backups that stalls is reported, and holds up nothing but these backups
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/inbox.sh"

vault=$test_dir/vault
mkdir "$vault"
truncate -s 32M "$test_dir/disk"
{ mkfs.ext4 -q "$test_dir/disk" && mount -o loop "$test_dir/disk" "$vault"; } || skip "it takes root and a loop device"
end_vault() {
    fsfreeze -u "$vault" 2>/dev/null || :
    umount -l "$vault"
}
at_exit end_vault

# While the file "hold" exists, the program says when it is to stop, and waits.
cat >"$test_dir/program" <<END
trap '[ ! -e $test_dir/hold ] || touch $test_dir/stopping; while [ -e $test_dir/hold ]; do sleep 0.1; done; exit 0' TERM
echo green >colour
while :; do sleep 0.2; done
END
deploy() {
    echo "{topology: standalone, config: {isolation: process, workload: {command: [sh, $test_dir/program]$3},
        backup: {every: 1h, to: $2, prove_every: false}}}" >"$test_dir/$1.yaml"
    expect 0 memories deploy "$test_dir/$1.yaml" --name "$1"
}
deploy one "$vault/backups" ''
deploy other "$test_dir/elsewhere" ', backup: {before: ["true"]}'
echo "$inbox_url/all" >"$test_dir/hook"
start() { agent_start --webhook-file "$test_dir/hook"; }
agent_clock 600
start
wait_until 60 events_have one "created the backup"

echo "it stalls while the services are off for a backup: they are started again"
touch "$test_dir/hold"
wait_until 60 test -e "$test_dir/stopping"
fsfreeze -f "$vault"
rm "$test_dir/hold"
wait_until 60 events_have one "has stopped responding"
expect 0 memories wait one --for status=running --timeout 60

echo "both the cause and the missing result are reported, and the other deployment has its backups"
made=$(count_events other "created the backup")
wait_until 60 notices_are all backup/directory begun
wait_until 60 events_have one "no backup has succeeded for"
[ "$(count_events other "created the backup")" -gt "$made" ] || fail "the other deployment has got no backup"

echo "the agent ends and starts, and commands work"
agent_stop
start
expect 0 memories restart one
expect 0 memories status one
contains "$out" "no backup has succeeded"

echo "a backup ends the incidents"
fsfreeze -u "$vault"
wait_until 60 events_say_over one "no backup has succeeded for"
wait_until 60 notices_are all backup/directory "begun over"
expect 0 memories delete one
expect 0 memories delete other
agent_stop
