#!/bin/sh
# backup_url.sh - scheduled backups in a bucket are named, kept, copied and tested like those in a directory
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
cloud_alone
. "$srcdir/tests/end_to_end/lib/bucket.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/agent_backups.sh"
start_bucket

url_of() { echo "s3://bucket/backups/$(basename "$(file_of "$1")")?region=us-east-1"; }
mkdir "$test_dir/far"
echo hunter2 >"$test_dir/password"
echo "the team's passphrase" | memories state init "$test_dir/team" --passphrase-file -
vault='s3://bucket/backups?region=us-east-1'
deploy_one "[ ! -e colour ] || echo \$(cat colour) \$PASSWORD >$test_dir/seen; exec sleep infinity" \
    "keep: 1, prove_every: 30d, prove_isolation: process, copy: [cp, '%f', $test_dir/far]" --secret password="$test_dir/password"
vault=$bucket_objects/backups

echo "the first is copied and tested"
on_day 0
wait_until 60 state_is .backup.proven_number 1
equal "$(cat "$test_dir/seen")" "green hunter2"
equal "$(state .backup.last_file) $(state .backup.last_bytes)" "$(url_of 1) $(stat -c %s "$(file_of 1)")"
diff -r "$vault" "$test_dir/far"

echo "while the bucket can't be listed, nothing is attempted"
bucket_faults '{"action": "list", "kind": "error", "status": 403, "code": "AccessDenied", "count": 0}'
on_day 1
await_event "can't create, copy or test backups"
equal "$(numbers) $(state .backup.attempts)" "1 null"
bucket_faults
await_backup 2
wait_until 30 state_is .backup.copied_number 2 # the next one pushes it out, copied or not
equal "$(memories status "$id" --json | jq -r .last_backup_url)" "$(url_of 2)"

echo "the newest and the tested one are kept, and so is what is not the agent's"
mkdir "$vault/kept"
cp "$(file_of 2)" "$vault/kept"
on_day 2
wait_until 30 has_numbers "1 3"
equal "$(numbers "$vault/kept")" 2

echo "one without data says so in its name, and pushes out none"
rm "$data/colour"
on_day 3
await_event "memories restore $id $(url_of 3)"
equal "$(numbers)" "1 3 4"
contains "$(file_of 4)" Z.empty.backup
wait_until 30 has_numbers "1 2 3 4" "$test_dir/far"
agent_stop
prints_nothing find "$MEMORIES_STATE_DIR" -name '*backup'
