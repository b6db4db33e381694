#!/bin/sh
# lease.sh - two machines and one bucket: commands at once, a holder that sleeps, lost answers, and a bucket that is
# away. The clock of the bucket is a day ahead all along.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"

cloud_alone
start_aws
start_bucket
bucket_set '{"clock_offset_s": 86400}'
export MEMORIES_STATE_PASSPHRASE='a passphrase for tests'
bob() { "$cloud_program" --state-dir "$test_dir/bob" "$@"; }
expect 0 memories state init s3://bucket/team
expect 0 bob state join s3://bucket/team
unset MEMORIES_STATE_PASSPHRASE

# Answers get lost, before and after the bucket has done the work.
bucket_faults '{"action": "create", "from": 1, "count": 3, "kind": "reset_after"}' \
    '{"action": "create", "from": 6, "count": 2, "kind": "reset_before"}' \
    '{"action": "create", "from": 9, "count": 2, "kind": "reset_after"}'
aws_config shop ''
aws_deploy 0 shop
bucket_faults
equal "$(aws_count RunInstances)" 1
expect 0 bob show shop --json
contains "$out" "$(aws_ask 'state["instance"][0]["id"]')"

"$cloud_program" --state-dir "$test_dir/bob" events shop --follow >"$test_dir/events" 2>&1 6>&- 7>&- &
follower=$!
end_follower() { [ -z "$follower" ] || kill "$follower"; }
at_exit end_follower

# begin_stop LEASE_S: $holder stops the deployment, and hangs in its request to the cloud
has_asked() { [ "$(aws_count StopInstances)" -gt 0 ]; }
begin_stop() {
    aws_forget
    aws_steer faults '[{"action": "StopInstances", "kind": "hold", "count": 0}]'
    MEMORIES_STATE_LEASE_S=$1 "$cloud_program" stop shop >"$test_dir/holder" 2>&1 &
    holder=$!
    wait_until 30 has_asked
}
end_holder() { [ -z "$holder" ] || kill -KILL "$holder"; }
holder_has_lost() {
    expect 5 wait "$holder"
    holder=
    contains "$(cat "$test_dir/holder")" "this process lost the deployment's lock"
}

# Of two at once, the second names the first. A dead process of this machine frees its lease at once.
begin_stop 600
at_exit end_holder
expect 5 bob delete shop
contains "$err" "is being worked on by process $holder of"
expect 5 memories state leave
contains "$err" "is working on a shared deployment"
end_holder
expect 137 wait "$holder"
holder=
aws_steer faults '[]'
expect 0 bob start shop --no-wait

# A holder sleeps past its lease, and past a compaction.
begin_stop 12
kill -STOP "$holder"
aws_steer faults '[]'
expect 0 bob wait shop --for status=interrupted
expect 1 bob wait shop --timeout 3
equal "$(echo "$err" | grep -c "stays interrupted until")" 1
last_entry=$(find "$bucket_objects/team/logs" -type f | sort | sed -n 1p)
while [ -e "$last_entry" ]; do
    expect 0 bob stop shop
    expect 0 bob start shop --no-wait
done
aws_forget
kill -CONT "$holder"
holder_has_lost
aws_is '[call for call in calls if not call.startswith(("Describe", "Get"))]' '[]'
expect 0 memories list
contains "$out" starting

# The bucket goes away: a holder stops by itself, a look uses the cache, and nothing else begins.
begin_stop 12
bucket_set '{"away": true}'
holder_has_lost
contains "$(cat "$test_dir/holder")" "memories resume"
aws_steer faults '[]'
expect 0 env MEMORIES_STATE_LEASE_S=4 memories show shop
contains "$err" "s3://bucket/team can't be reached, so this command uses the state of"
expect 1 env MEMORIES_STATE_LEASE_S=4 memories delete shop
aws_is 'len(state["instance"])' 1
wait_until 60 grep -q "can't be reached" "$test_dir/events"
bucket_set '{"away": false}'
expect 0 bob resume shop
contains "$out" ": stopped"

# A bucket that has lost "create if absent" gets no entry, also from a job that has never joined. It can still be read.
job() { MEMORIES_STATE=s3://bucket/team MEMORIES_STATE_PASSPHRASE='a passphrase for tests' "$cloud_program" --state-dir "$test_dir/job" "$@"; }
rm "$bucket_objects/team/probe/lock"
bucket_set '{"versioning_loses_conditions": true, "versioning": true}'
bucket_forget
expect 1 job delete shop
contains "$err" 'no longer honours conditional writes ("create if absent")'
expect 0 job show shop
bucket_set '{"versioning": false, "lacks_conditions": true}'
expect 1 bob stop shop
contains "$err" NotImplemented
lacks ' create .*logs/' <"$bucket_requests"
bucket_set '{"lacks_conditions": false}'

aws_gone shop
wait "$follower"
follower=
contains "$(cat "$test_dir/events")" deleted
expect 0 bob wait shop --for status=deleted
