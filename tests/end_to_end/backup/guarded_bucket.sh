#!/bin/sh
# guarded_bucket.sh - backups to a bucket that forbids deleting, replacing or reading, through a state directory with little room
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
cloud_alone
. "$srcdir/tests/end_to_end/lib/bucket.sh"
start_bucket
cd "$test_dir"

export MEMORIES_PASSPHRASE='a passphrase for tests'
objects=$bucket_objects/backups
starts() { wc -l <starts; }
has_started() { [ "$(starts)" = "$1" ]; }
mkdir -p "$MEMORIES_STATE_DIR"
mount -t tmpfs -o mode=700,size=64m state "$MEMORIES_STATE_DIR"
cat >one.yaml <<END
topology: standalone
provider: local
name: one
config: {isolation: process, workload: {command: [sh, -c, 'echo >>$test_dir/starts; exec sleep infinity']}}
END
expect 0 memories deploy one.yaml
expect 0 memories exec one -- sh -c 'head -c 9000000 /dev/urandom >rows; truncate -s 1G sparse'

# refuses URL TEXT: before anything stops
refuses() {
    before=$(memories events one | wc -l)
    expect 1 memories backup one "$1"
    contains "$err" "$2"
    equal "$(memories events one | wc -l)" "$before"
}

echo "where nothing may be deleted or replaced, each new name works"
bucket_set '{"no_deleting": true, "no_replacing": true}'
expect 0 memories backup one gs://bucket/backups/monday.backup
expect 0 memories backup one s3://bucket/backups/tuesday.backup
refuses gs://bucket/backups/monday.backup "this storage backend does not allow overwriting objects"
bucket_faults '{"action": "put", "kind": "refuse", "count": 0}'
refuses s3://bucket/backups/wednesday.backup AccessDenied
bucket_faults

echo "so does a key that may only put and list"
bucket_set '{"no_replacing": false, "no_reading": true}'
expect 0 memories backup one "s3://bucket/backups/wednesday.backup?endpoint=$bucket_url"
test -s "$objects/wednesday.backup"
refuses s3://bucket/backups/wednesday.backup "can't read the existing object"
bucket_set '{"no_deleting": false, "no_reading": false}'

# leave_room MIB: and 4 more, if the store gives up its reserve
leave_room() {
    mount -o "remount,size=$(($(df -k --output=used "$MEMORIES_STATE_DIR" | tail -n 1) + $1 * 1024))k" "$MEMORIES_STATE_DIR"
}

echo "room for one backup is enough to replace one, but not to restore it"
leave_room 11
expect 0 memories backup one s3://bucket/backups/monday.backup
refuses_restore() {
    expect 1 memories restore one s3://bucket/backups/monday.backup
    contains "$err" "the state directory $MEMORIES_STATE_DIR does not have enough disk space for both the download and a decrypted copy"
}
refuses_restore
bucket_faults '{"action": "list", "kind": "refuse", "count": 0}' # then the download tells the size
refuses_restore
bucket_faults

echo "without that room nothing stops"
leave_room 3
(cd "$objects" && seq -f earlier-%g 1000 | xargs touch) # the backup is not on the first page of its folder
refuses_restore
refuses s3://bucket/backups/thursday.backup "the state directory $MEMORIES_STATE_DIR does not have enough disk space for a temporary copy of the backup"
wait_until 20 has_started 5
expect 0 memories stop one
expect 1 memories backup one s3://bucket/backups/thursday.backup
contains "$err" "temporary copy in the state directory $MEMORIES_STATE_DIR"
expect 0 memories delete one
umount -l "$MEMORIES_STATE_DIR"
