#!/bin/sh
# storage.sh - objects and files in the simulated Cloud Storage, with lost answers, refusals and a token that ends
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"
. "$srcdir/tests/end_to_end/lib/bucket_steps.sh"
cloud_alone
start_bucket
cd "$test_dir"
place='gs://bucket/our team+1' objects="$bucket_objects/our team+1"

keeps_objects_and_files
sends_few_requests
survives_faults
tells_failures
passes_the_kit gcp

# The service may keep only the beginning of a part.
bucket_faults '{"action": "part", "kind": "short", "from": 2}'
answers 'done' upload short large
cmp large "$objects/short"

bucket_faults '{"action": "create", "kind": "refuse", "message": "Provided scope(s) are not authorized"}'
expect 1 send "$place" create scoped text
contains "$err" 'scopes=cloud-platform'

# The address can name the endpoint, but none that would get the token in clear.
equal "$(CLOUDSDK_API_ENDPOINT_OVERRIDES_STORAGE=$bucket_url/near/; send "$place?endpoint=$bucket_url" get log/a)" 'done one'
expect 1 send "$place?endpoint=http://storage.example" get log/a
contains "$err" "unencrypted"

# An upload outlives its token.
bucket_faults '{"action": "part", "kind": "error", "from": 2, "count": 0}'
bucket_forget
send "$place" upload long large &
wait_until 30 grep -q ' part 503' "$bucket_requests"
printf next-token >"$CLOUDSDK_AUTH_ACCESS_TOKEN_FILE"
bucket_set '{"token": "next-token"}'
bucket_faults
wait $!
equal "$(bucket_count begin) $(grep -c ' part 401' "$bucket_requests")" '1 1'
cmp large "$objects/long"

bucket_set '{"token": "another"}'
expect 1 send "$place" get log/a
contains "$err" 'Invalid Credentials'
