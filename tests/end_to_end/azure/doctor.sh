#!/bin/sh
# doctor.sh - what `memories doctor azure` says of settings, credentials, resource providers and actions, and that it
# says no secrets
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"

cloud_alone
start_azure

AZURE_DEFAULTS_LOCATION=westeurope
export AZURE_DEFAULTS_LOCATION
expect 0 memories doctor azure
contains "$out" "region: westeurope, of az's configuration"
contains "$out" "endpoint Resource Manager: $cloud_url"
contains "$out" "credentials: of AZURE_CLIENT_SECRET"
contains "$out" "identity: $AZURE_CLIENT_ID, of the tenant $AZURE_TENANT_ID"
contains "$out" "subscription: $AZURE_SUBSCRIPTION_ID, of AZURE_SUBSCRIPTION_ID"
contains "$out" "provider Microsoft.Compute: registered"
contains "$out" "actions of Microsoft.Network: all "
case $out in *simulated-secret* | *warning* | *failed*) fail "$out" ;; esac

# What is off or missing comes with the command that helps; only what no deployment can do without is a failure.
cloud_steer settings '{"unregistered": ["Microsoft.Insights"]}'
expect 0 memories doctor azure
contains "$out" "warning: provider Microsoft.Insights: not registered in the subscription; required for: metrics and alerts"
contains "$out" "az provider register --namespace Microsoft.Insights --subscription $AZURE_SUBSCRIPTION_ID"
cloud_steer settings '{"unregistered": []}'
cloud_steer role "$(python3 -c 'import json, sys
role = json.load(open(sys.argv[1]))
role["Actions"].remove("Microsoft.Network/natGateways/join/action")
print(json.dumps(role))' "$srcdir/docs/providers/azure-role.json")"
expect 1 memories doctor azure --json
contains "$out" '"well":false'
contains "$out" "missing: Microsoft.Network/natGateways/join/action (1 of "

# Who has a resource group need not have the subscription, but for looking at it. One that is not there yet has to be made.
python3 -c 'import sys, urllib.request as u
u.urlopen(u.Request(sys.argv[1], b"{\"location\": \"westeurope\"}", {"Authorization": "Bearer simulated-token"}, method="PUT"))' \
    "$cloud_url/subscriptions/$AZURE_SUBSCRIPTION_ID/resourceGroups/ours?api-version=2022-09-01"
cloud_steer role '{"Actions": ["*/read"]}'
cloud_steer settings '{"group_actions": ["*"]}'
expect 0 memories doctor azure --set config.network.resource_group=ours
contains "$out" "actions of Microsoft.Network in the resource group ours: all "
contains "$out" "actions of Microsoft.Compute in the subscription: all "
expect 1 memories doctor azure --set config.network.resource_group=other
contains "$out" "actions of Microsoft.Network: missing: "
cloud_steer settings '{"group_actions": []}'
expect 1 memories doctor azure --set config.network.resource_group=ours
contains "$out" "--scope /subscriptions/$AZURE_SUBSCRIPTION_ID/resourceGroups/ours"
cloud_steer role null

# A user who has signed in without MFA reads all, and changes nothing.
cloud_steer settings '{"signed_in_by": ["pwd"]}'
expect 0 memories doctor azure
contains "$out" "warning: MFA: you signed in without multi-factor authentication"
contains "$out" "/.default --claims-challenge eyJ"
cloud_config plain ''
cloud_deploy 1 plain
contains "$err" "az login --scope $cloud_url/.default --claims-challenge eyJhY2Nlc3NfdG9rZW4iOiB7" # the reply's own
cloud_steer settings '{"signed_in_by": ["pwd", "mfa"]}'
expect 0 memories doctor azure
case $out in *MFA*) fail "$out" ;; esac
cloud_steer settings '{"signed_in_by": []}'

# Others than a secret; each has to be configured alone.
(
    unset AZURE_CLIENT_SECRET AZURE_SUBSCRIPTION_ID
    export AZURE_FEDERATED_TOKEN_FILE="$test_dir/token"
    printf hidden >"$test_dir/token"
    expect 0 memories doctor azure
    contains "$out" "credentials: of $test_dir/token"
    contains "$out" "subscription: 11111111-2222-3333-4444-555555555555, of the credentials"
    case $out in *hidden*) fail "a secret is told: $out" ;; esac
    unset AZURE_FEDERATED_TOKEN_FILE ARM_USE_MSI
    AZURE_POD_IDENTITY_AUTHORITY_HOST=$cloud_url
    export AZURE_POD_IDENTITY_AUTHORITY_HOST
    expect 0 memories doctor azure
    contains "$out" "credentials: of the machine's managed identity"
    ARM_USE_MSI=false
    export ARM_USE_MSI
    expect 1 memories doctor azure
    contains "$out" "failed: Azure credentials: no Azure credentials were found"
    contains "$out" "az login"
    AZURE_CLIENT_SECRET=wrong
    export AZURE_CLIENT_SECRET
    expect 1 memories doctor azure
    contains "$out" "use the secret's value, not its id"
)
equal "$(cat "$test_dir/azure.log")" ""
