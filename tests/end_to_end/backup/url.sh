#!/bin/sh
# url.sh - backups in a bucket: always encrypted, by their own passphrase or the team's
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
cloud_alone
. "$srcdir/tests/end_to_end/lib/bucket.sh"
start_bucket
cd "$test_dir"

url=s3://bucket/backups/one.backup
objects=$bucket_objects/backups
colour() { memories exec "$1" -- cat colour; }
paint() { memories exec one -- sh -c "echo $1 >colour"; }
for passphrase in own first second; do echo "the $passphrase passphrase" >$passphrase; done
cat >one.yaml <<END
topology: standalone
provider: local
name: one
config: {isolation: process, workload: {command: [sh, -c, 'echo >>$test_dir/starts; exec sleep infinity']}}
END

echo "a schedule that could not work is refused"
expect 3 memories deploy one.yaml --set 'backup={every: 1h, to: "s3://bucket/backups"}'
contains "$err" "config.backup.to: a backup to a URL must be encrypted"
expect 0 memories deploy one.yaml
expect 3 memories update one --set 'backup={every: 1h, to: "sftp://me:hunter2@vault/x", passphrase: word}'
echo "$err" | lacks hunter2
paint evergreen

echo "so is such a backup, before anything stops"
expect 2 memories backup one $url
contains "$err" "but no passphrase was provided"
expect 2 memories backup one s3://bucket/backups/ --passphrase-file own
contains "$err" "does not end in the name of a backup"
bucket_faults '{"action": "put", "kind": "error", "status": 403, "code": "AccessDenied"}'
expect 1 memories backup one $url --passphrase-file own
contains "$err" AccessDenied
bucket_faults
mkdir -p "$objects"
echo precious >"$objects/notes"
expect 1 memories backup one s3://bucket/backups/notes --passphrase-file own
contains "$err" "s3://bucket/backups/notes already exists, and is not a backup"
equal "$(wc -l <starts)" 1

echo "there and back, in spite of a lost answer"
bucket_faults '{"action": "put", "key": "one.backup", "kind": "reset_after"}'
expect 0 memories backup one $url --passphrase-file own
contains "$out" "Backup: $url"
memories events one | finds "backup by .*: $url"
equal "$(ls "$objects" | paste -sd ' ')" "notes one.backup"
equal "$(head -c 27 "$objects/one.backup")" "memories-backup 2 scrypt 16"
lacks -a evergreen <"$objects/one.backup"
memories exec one -- rm colour
expect 1 memories backup one $url --passphrase-file own
contains "$err" "memories restore standalone-local"
expect 0 memories restore one $url --passphrase-file own
equal "$(colour one)" evergreen

echo "what is missing, changed or in clear is not restored"
expect 4 memories restore one s3://bucket/backups/none.backup
contains "$err" 'there is no backup "none.backup" in s3://bucket/backups'
expect 2 memories deploy --from ""
contains "$err" "--from is empty"
truncate -s -1 "$objects/one.backup"
expect 2 memories restore one $url --passphrase-file own
contains "$err" "$url is damaged or truncated"
expect 0 memories backup one "$objects/plain.backup"
expect 2 memories restore one s3://bucket/backups/plain.backup
contains "$err" "is not encrypted"

echo "the team's backups need no passphrase, also after a rekey"
url=gs://bucket/backups/team.backup
expect 0 memories state init "$test_dir/team" --passphrase-file first
expect 0 memories backup one $url
contains "$out" "with the passphrase of the shared state"
expect 0 memories state rekey --passphrase-file second
paint red
expect 0 memories backup one "file://$test_dir/later.backup"
expect 0 memories restore one $url
equal "$(colour one)" evergreen

echo "when all state is lost, the passphrase of their time opens them"
expect 0 memories delete one
prints_nothing ls -A "$MEMORIES_STATE_DIR/restores"
rm -r "$MEMORIES_STATE_DIR" team
expect 1 memories deploy --from $url
contains "$err" "the passphrase that the shared state had"
expect 1 memories deploy --from "file://$test_dir/later.backup" --passphrase-file first
contains "$err" "later.backup is wrong"
bucket_forget
expect 0 memories deploy --from $url --passphrase-file first
equal "$(bucket_count list)" 1 # one page, for the size of the file
equal "$(colour one)" evergreen
