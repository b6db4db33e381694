#!/bin/sh
# fault.sh - what Google refuses, and what goes wrong there: what may pass is tried again, what can't be is told
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"

cloud_alone
start_gcp
# Google may take minutes to show something, and a `delete` waits for what is in doubt.
export MEMORIES_CONSISTENT_AFTER_S=4
cloud_config plain ''
ids='len({request["query"]["requestId"] for request in requests if request["action"] == "instances.insert"})'

# ---- What may pass: asked again, under the same request id ----

cloud_deploy 0 plain '{"action": "instances.insert", "kind": "error", "count": 2}, {"action": "networks.insert", "kind": "reset_before"},
    {"action": "subnetworks.insert", "kind": "error", "status": 400, "code": "resourceNotReady"}, {"action": "zoneOperations.wait", "kind": "error"}'
cloud_is 'calls.count("instances.insert"), '"$ids" '(3, 1)'
cloud_is 'calls.count("networks.insert"), len(state["networks"])' '(2, 1)'
cloud_gone plain

# An operation that is done, and has an error.
cloud_deploy 0 plain '{"action": "instances.insert", "kind": "fail", "code": "RESOURCE_NOT_READY"}'
cloud_is 'calls.count("instances.insert"), len(state["instances"])' '(2, 1)'
cloud_gone plain

# What was made is known at once or a little later, and operations are forgotten.
cloud_steer settings '{"shown_ms": 1500, "kept_ms": 0}'
cloud_deploy 0 plain
cloud_steer settings '{"shown_ms": 0, "kept_ms": 3600000}'
cloud_gone plain

# ---- What can't be: told at once, in Google's words, and taken back ----

told() { # told EXIT_CODE ACTION CODE STATUS HINT
    cloud_deploy "$1" plain "{\"action\": \"$2\", \"kind\": \"error\", \"code\": \"$3\", \"status\": $4, \"message\": \"words of Google\", \"count\": 0}"
    contains "$err" "was refused: $3: words of Google (HTTP $4)"
    contains "$err" "$5"
    cloud_is "calls.count('$2')" 1
    cloud_is state '{}'
}
told 1 networks.insert quotaExceeded 403 "quota"
told 1 subnetworks.insert forbidden 403 "memories doctor gcp"
told 3 networks.insert invalid 400 "networks"
cloud_deploy 1 plain '{"action": "instances.insert", "kind": "fail", "code": "QUOTA_EXCEEDED", "message": "words of Google", "count": 0}'
contains "$err" "QUOTA_EXCEEDED: words of Google"
cloud_is 'calls.count("instances.insert")' 1
cloud_is state '{}'

# ---- Names that are somebody else's, who keeps what he has ----

cloud_config named 'network: {vpc_name: shared}'
cloud_deploy 0 named
cloud_steer untag '["shared"]'
cloud_config second 'network: {vpc_name: shared}'
cloud_forget
expect 1 "$cloud_program" deploy --no-wait --name second "$test_dir/second.yaml"
contains "$err" "shared"
contains "$err" "choose another name"
cloud_is '[call for call in calls if call.endswith(".delete")]' '[]'
# What is on record counts by its name, whatever has become of its description.
expect 0 "$cloud_program" resume --no-wait named
cloud_is 'len(state["networks"]), len(state["instances"])' '(1, 1)'
cloud_gone named

# ---- What others hold is waited for, and named ----

cloud_deploy 0 plain
cloud_config guest "subnetwork: $(cloud_ask 'state["subnetworks"][0]["selfLink"].partition("/v1/")[2]')"
cloud_deploy 0 guest
on_record() { "$cloud_program" show "$1" --audit | finds "$2"; }
"$cloud_program" delete plain >"$test_dir/host.out" 2>&1 &
host=$!
wait_until 30 on_record plain "subnet/.* is already being used by .*/instances/"
expect 0 "$cloud_program" delete guest
wait $host || fail "$(cat "$test_dir/host.out")"
cloud_is state '{}'

# ---- A token that ends in the middle ----

cloud_steer settings '{"rate_limit": 0}'
printf another >"$test_dir/token"
expect 1 "$cloud_program" deploy --no-wait --name plain "$test_dir/plain.yaml"
contains "$err" "invalid authentication credentials"
printf simulated-token >"$test_dir/token"
cloud_is state '{}'
equal "$(cat "$test_dir/gcp.log")" ""
