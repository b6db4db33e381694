#!/bin/sh
# backups.sh - the agent makes backups when they are due, and removes only those of its own that it can spare
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
cloud_alone
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/agent_backups.sh"

echo "the first backup is made at once, and the events say why, and what else to keep"
deploy_one 'exec sleep infinity' 'keep: 2, prove_every: false'
on_day 0
await_backup 1
equal "$(tail -n +3 "$(file_of 1)" | tar -xOf - ./colour)" green
equal "$(stat -c %a "$vault" "$(file_of 1)" | paste -sd ' ')" "700 600"
equal "$(state '.backup | "\(.last_file) \(.last_bytes)"')" "$(file_of 1) $(stat -c %s "$(file_of 1)")"
await_event "creating the backup that is due every 1d"
await_event "created the backup $(file_of 1)"
contains "$(memories status "$id")" "Last Backup: 2"
await_event "keep a copy of $MEMORIES_STATE_DIR/memories.key too"
expect 2 memories backup one vault:one.backup
contains "$err" "neither a file nor a supported URL"

echo "a restart makes none, and a long downtime makes one"
on_day 0
on_day 5
await_backup 2
on_day 6
await_event "removed 1 old backup after a new backup was completed; 2 left"
equal "$(numbers)" "2 3"

echo "what is not a backup of this deployment stays, whatever it is called"
stranger=$vault/one.$id.000001
echo mine >"$stranger.20200101T000000Z.backup"
ln -s "$(file_of 3)" "$stranger.20200102T000000Z.backup"
sed "2s/$id/$(echo "$id" | tr 0-9 X)/" "$(file_of 3)" >"$stranger.20200103T000000Z.backup"
cp "$(file_of 2)" "$vault/before the update.backup"
second=$(file_of 2)
cp "$second" "$second.sha256"
on_day 7
wait_until 30 has_numbers "1 1 1 3 4"
rm "$stranger".* "$vault/before the update.backup" "$second.sha256"

echo "with a clock that was set back the new backup is still the newest"
on_day 1
wait_until 30 has_numbers "4 5"

echo "backups without data push out none that has some"
rm "$data/colour"
on_day 2
await_event "restore it with: memories restore $id $(file_of 5)"
contains "$(file_of 6)" .empty.backup
on_day 3
wait_until 30 has_numbers "4 5 7"
head -c 600000 /dev/urandom >"$data/colour"
on_day 4
wait_until 30 has_numbers "5 8"

echo "a disk that is not mounted gets no stand-in"
mv "$vault" "$test_dir/disk"
on_day 5
await_event "$vault is missing"
[ ! -e "$vault" ] || fail "the directory was created again"
shows_incident() { memories status "$id" | finds "^Warning: incident since .*: can't create, copy or test backups: "; }
wait_until 30 shows_incident
mv "$test_dir/disk" "$vault"
wait_until 30 has_numbers "8 9"
has_no_incident() { ! shows_incident; }
wait_until 30 has_no_incident

echo "a full disk costs no backup, whether that is foreseen or not"
agent_stop
mv "$vault" "$test_dir/disk"
mkdir "$vault"
mount -t tmpfs -o size=1600k vault "$vault"
cp -a "$test_dir/disk/." "$vault"
on_day 6
await_event "MiB are needed"
equal "$(numbers)" "8 9"
head -c 600000 /dev/urandom >"$data/more"
mount -o remount,size=2m "$vault"
wait_until 30 agent_has_logged "No space left on device"
equal "$(numbers) $(ls "$vault" | wc -l)" "8 9 2"
mount -o remount,size=16m "$vault"
wait_until 30 has_numbers "9 10"

echo "a stopped deployment gets none, until it runs again"
agent_stop
expect 0 memories stop one
expect 0 memories deploy "$test_dir/one.yaml" --name two --set backup.every=1m --set 'workload.files=[{path: "%d/a", content: b}]'
on_day 8
two_has_three() { find "$vault" -ignore_readdir_race -name 'two.*' ! -name '*.00000[12].*' | finds .; }
wait_until 30 two_has_three
expect 0 memories delete two
equal "$(numbers)" "9 10"
expect 0 memories start one
wait_until 30 has_numbers "10 11"
[ -n "$(find "$vault" -name 'two.*.empty.backup')" ] || fail "the backup has gone with its deployment"

echo "without the key the files stay, and nothing is remembered"
expect 0 memories update one --set backup=null
wait_until 30 state_is length 0
equal "$(numbers)" "10 11"
agent_stop
umount "$vault"
