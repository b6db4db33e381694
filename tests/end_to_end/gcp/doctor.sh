#!/bin/sh
# doctor.sh - what `memories doctor gcp` says of settings, credentials, services and permissions, and that it says no
# secrets
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"

cloud_alone
start_gcp

CLOUDSDK_COMPUTE_REGION=us-west1
export CLOUDSDK_COMPUTE_REGION
expect 0 memories doctor gcp
contains "$out" "region: us-west1, of CLOUDSDK_COMPUTE_REGION"
contains "$out" "endpoint compute: $cloud_url/compute/v1/"
contains "$out" "credentials: of $test_dir/token"
contains "$out" "identity: tester@example.com"
contains "$out" "project: memories-tests, of CLOUDSDK_CORE_PROJECT"
contains "$out" "service logging: on"
contains "$out" "permissions for compute: all "
case $out in *simulated-token* | *warning* | *failed*) fail "$out" ;; esac

# What is off or missing comes with the command that helps; only what no deployment can do without is a failure.
cloud_steer settings '{"disabled": ["monitoring.googleapis.com", "iam.googleapis.com"]}'
expect 0 memories doctor gcp
contains "$out" "warning: service iam: disabled"
contains "$out" "warning: service monitoring: disabled in the project memories-tests"
contains "$out" "gcloud services enable monitoring.googleapis.com --project=memories-tests"
cloud_steer settings '{"disabled": []}'
cloud_steer role "$(python3 -c 'import json, sys
role = json.load(open(sys.argv[1]))
role["includedPermissions"].remove("compute.networks.updatePolicy")
print(json.dumps(role))' "$srcdir/docs/providers/gcp-role.json")"
expect 1 memories doctor gcp --json
contains "$out" '"well":false'
contains "$out" "missing: compute.networks.updatePolicy (1 of "
cloud_steer role null

# A login whose token has to be asked for, in a configuration of gcloud's.
printf '{"type": "authorized_user", "client_id": "i", "client_secret": "hidden", "refresh_token": "hidden"}' \
    >"$test_dir/gcloud/application_default_credentials.json"
mkdir "$test_dir/gcloud/configurations"
printf '[core]\nproject = memories-tests\n[auth]\ntoken_host = %s/token\n' "$cloud_url" \
    >"$test_dir/gcloud/configurations/config_work"
printf work >"$test_dir/gcloud/active_config"
(
    unset CLOUDSDK_AUTH_ACCESS_TOKEN_FILE CLOUDSDK_CORE_PROJECT
    expect 0 memories doctor gcp
    contains "$out" "gcloud configuration: work, "
    contains "$out" "project: memories-tests, of gcloud's configuration"
    case $out in *hidden* | *ya29*) fail "a secret is told: $out" ;; esac
    rm "$test_dir/gcloud/application_default_credentials.json"
    expect 1 memories doctor gcp
    contains "$out" "failed: Google Cloud credentials: no Google Cloud credentials were found"
    contains "$out" "gcloud auth application-default login"
)
equal "$(cat "$test_dir/gcp.log")" ""
