#!/bin/sh
# s3.sh - objects and files in the simulated S3, with lost answers, refusals, a wrong clock and a wrong region
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"
. "$srcdir/tests/end_to_end/lib/bucket_steps.sh"
cloud_alone
start_bucket
cd "$test_dir"
place='s3://bucket/our team+1' objects="$bucket_objects/our team+1"

keeps_objects_and_files
sends_few_requests
survives_faults
tells_failures
passes_the_kit aws
head -c 9000000 large >medium

# The end of an upload may fail with status 200, and its answer may get lost.
bucket_faults '{"action": "finish", "kind": "error", "status": 200}' '{"action": "finish", "kind": "reset_after"}'
bucket_forget
answers 'done' upload again medium
equal "$(bucket_count begin) $(bucket_count finish) $(bucket_count head)" '1 3 1'
cmp medium "$objects/again"
# An earlier upload's object does not pass for this one's.
bucket_faults '{"action": "finish", "kind": "error", "status": 404, "code": "NoSuchUpload"}'
answers 'done' upload large medium
cmp medium "$objects/large"

# Unfinished uploads are aborted after a day, but only ours: others have no note.
leave_uploads() {
    bucket_faults '{"action": "part", "kind": "refuse", "count": 0}' '{"action": "abort", "kind": "error", "count": 0}'
    for name; do expect 1 send s3://bucket upload "$name" medium; done
    bucket_faults
}
notes=$bucket_objects/.memories-uploads
leave_uploads foreign.backup
rm "$notes"/*
leave_uploads old.backup below/old
bucket_set '{"clock_offset_s": 80000}'
leave_uploads young.backup
bucket_set '{"clock_offset_s": 90000}'
send s3://bucket upload new.backup medium
equal "$(bucket_look uploads)" '["foreign.backup", "young.backup"]'
equal "$(head -qn 1 "$notes"/*)" young.backup

# The region and the time are learnt once.
bucket_set '{"clock_offset_s": -86400, "region": "eu-north-1"}'
bucket_forget
answers 'exists one' create log/a other
equal "$(cut -d ' ' -f 4 "$bucket_requests" | paste -sd ' ' -)" '301 403 412 200'
bucket_set '{"clock_offset_s": 0}'
bucket_forget
equal "$(send "$place?region=eu-north-1" get log/a) $(bucket_count)" 'done one 1'

# A profile gives the bucket other credentials than the nodes have.
printf '[profile store]\naws_access_key_id = %s\naws_secret_access_key = %s\n' "$AWS_ACCESS_KEY_ID" "$AWS_SECRET_ACCESS_KEY" >"$AWS_CONFIG_FILE"
AWS_SECRET_ACCESS_KEY=wrong
expect 1 send "$place" get log/a
contains "$err" SignatureDoesNotMatch
equal "$(send "$place?profile=store" get log/a)" 'done one'
# Its region goes before that of the nodes, which a CI job has in its environment.
echo 'region = eu-north-1' >>"$AWS_CONFIG_FILE"
export AWS_REGION=us-west-2
bucket_forget
equal "$(send "$place?profile=store" get log/a) $(bucket_count)" 'done one 1'

# So does its endpoint, and that of the address goes before both.
printf '[profile far]\nendpoint_url = %s\naws_access_key_id = AKIASIMULATOR\naws_secret_access_key = simulated secret\n' \
    "$bucket_url" >>"$AWS_CONFIG_FILE"
equal "$(AWS_ENDPOINT_URL_S3=$bucket_url/near; send "$place?profile=far" get log/a)" 'done one'
equal "$(AWS_ENDPOINT_URL_S3=$bucket_url/near; send "$place?profile=store&endpoint=$bucket_url" get log/a)" 'done one'
expect 1 send "$place?profile=far&endpoint=$bucket_url/near" get log/a
contains "$err" NoSuchBucket

# A service that takes no more parts, or knows no conditions, is not asked again.
bucket_set '{"parts_max": 1, "lacks_conditions": true}'
expect 1 send "$place?profile=store" upload parts medium
contains "$err" "at most 1 parts"
expect 1 send "$place?profile=store" create conditional text
contains "$err" "lists the features that a storage service must support"
bucket_set '{"parts_max": 1000, "lacks_conditions": false}'

# Credentials near their end are fetched once for requests that go together.
printf '{"Version": 1, "AccessKeyId": "%s", "SecretAccessKey": "simulated secret", "Expiration": "%s"}' \
    "$AWS_ACCESS_KEY_ID" "$(date -u -d '9 minutes' +%FT%TZ)" >keys
printf '[profile brief]\ncredential_process = sh -c "echo once >>%s/fetched; cat %s/keys"\n' "$PWD" "$PWD" >>"$AWS_CONFIG_FILE"
send "$place?profile=brief&region=eu-north-1" get a get b get c
equal "$(cat fetched)" once

send -i aws "$place?profile=store" upload isolated medium
send -i aws "$place?profile=store" download isolated back
cmp medium back
