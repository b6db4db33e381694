#!/bin/sh
# role.sh [CLOUD] - backup.archive.role gives a machine an identity, and leaves the metadata service closed to its services
# shellcheck disable=SC2086 # $phrase are words
if [ $# = 0 ]; then
    for cloud in aws gcp azure; do sh "$0" $cloud || exit; done
    exit
fi
. "${srcdir:-.}/tests/env.sh"
cloud=$1
# shellcheck source=tests/end_to_end/lib/aws.sh
. "$srcdir/tests/end_to_end/lib/$cloud.sh"
cloud_alone "$@"
"start_$cloud"
cd "$test_dir" || exit
echo passphrase >passphrase
phrase='--secret archive-passphrase=passphrase'

case $cloud in
aws)
    key=iam_instance_profile role=memories-keeper to=s3://bucket/shop machines=instance
    cloud_steer profile "\"$role\""
    ;;
gcp)
    key=service_account role=memories-keeper@memories-tests.iam.gserviceaccount.com to=gs://bucket/shop machines=instances
    curl -sf -o /dev/null --noproxy '*' -H 'Authorization: Bearer simulated-token' -H 'Content-Type: application/json' \
        -d '{"accountId": "memories-keeper"}' "$cloud_url/v1/projects/memories-tests/serviceAccounts"
    ;;
azure)
    key=managed_identity to='azblob://bucket/shop?storage_account=tests' machines=virtualMachines
    role=/subscriptions/$AZURE_SUBSCRIPTION_ID/resourceGroups/shared/providers/Microsoft.ManagedIdentity/userAssignedIdentities/memories-keeper
    cloud_steer settings "{\"identities\": [\"$role\"]}"
    ;;
esac
cloud_config node "backup: {archive: {to: \"$to\", role: \"$role\"}}"

# ---- Refusals and warnings ----

# says CODE TEXT OPTION…
says() {
    wanted_code=$1 text=$2
    shift 2
    expect "$wanted_code" memories plan node.yaml $phrase "$@"
    contains "$out$err" "$text"
}
says 3 "$key lets the application reach the cloud" --set "$key=$role"
says 3 'can only access an archive at' --set backup.archive.to=/srv/archive
says 3 'both a role and access keys' --set backup.archive.keys=other
says 3 'backup.archive.role' --set 'backup.archive.role=a b'
says 3 "can't give its nodes a role" --provider local --set region=null
says 0 'runs as root, so it can use this role' --set workload.user=root
says 0 'set workload.backup.service' --set 'workload.backup.before=[sync]'
echo 'aws_session_token = IQoJ' >session
says 0 'are temporary' --set backup.archive.role=null --secret archive-keys=session

printf '%s\n' AWS_SESSION_TOKEN= AWS_ACCESS_KEY_ID=A >lasting
expect 0 memories plan node.yaml $phrase --set backup.archive.role=null --secret archive-keys=lasting
equal "$(echo "$out$err" | matching 'are temporary')" ''
expect 0 memories plan node.yaml $phrase
equal "$(echo "$out$err" | matching 'as root')" ''
expect 3 memories deploy node.yaml $phrase --set backup.archive.role=null
contains "$err" 'a role with backup.archive.role'

# ---- The machine ----

has_role() { cloud_is "'memories-keeper' in str(state['$machines'])" "$1"; }
opening='service=169.254.169.254'

# These machines don't boot, so no configuration becomes a release by itself.
mark_as_working() {
    python3 -S - "$MEMORIES_STATE_DIR/memories.db" <<'END'
import sqlite3, sys
with sqlite3.connect(sys.argv[1], timeout=30) as store:
    store.execute("UPDATE deployments SET status = 'running', membership = json_remove(membership, '$.untried')")
END
}

# The previous boot's rules may let the services in, so a running machine must not get the role.
got_role_while_stopped() {
    case $cloud in
    aws) set -- StopInstances IamInstanceProfile ;;
    gcp) set -- stop setServiceAccount ;;
    azure) set -- powerOff virtualMachines.update ;;
    esac
    cloud_is "[word for call in calls for word in ('$1', '$2') if word in call and 'Describe' not in call][0]" "$1"
}

expect 0 "$cloud_program" deploy --no-wait --name node node.yaml $phrase
has_role True
cloud_is 'any("for command in" in line and "iptables" in line for text in look("shown") for line in text.splitlines())' True
cloud_shows '1-4294967294 prohibit'
cloud_hides $opening

expect 0 "$cloud_program" update --no-wait node --set backup.archive.role=null --set "$key=$role" --secret archive-keys=lasting
cloud_shows $opening
mark_as_working

expect 0 "$cloud_program" update --no-wait node --set "backup.archive.role=$role" --set "$key=null"
contains "$err" "the services previously used the archive's identity"
has_role True
cloud_hides $opening
[ "$cloud" != aws ] || cloud_is 'state["instance"][0]["metadata"]["HttpPutResponseHopLimit"]' 1

mark_as_working
expect 0 "$cloud_program" rollback --no-wait node
contains "$err" "$key is not rolled back"
has_role True
cloud_hides $opening

expect 0 "$cloud_program" update --no-wait node --set backup=null
has_role False

expect 0 "$cloud_program" update --no-wait node --set "backup.archive.to=$to" $phrase --secret archive-keys=lasting
cloud_forget
expect 0 "$cloud_program" update --no-wait node --set "backup.archive.role=$role"
has_role True
got_role_while_stopped

# A stopped instance can't exchange its profile by one request.
if [ "$cloud" = aws ]; then
    cloud_steer profile '"memories-services"'
    expect 0 "$cloud_program" update --no-wait node --set backup.archive.role=null --set "$key=memories-services" \
        --secret archive-keys=lasting
    cloud_forget
    expect 0 "$cloud_program" update --no-wait node --set "backup.archive.role=$role" --set "$key=null"
    has_role True
    got_role_while_stopped
fi
expect 0 memories delete node --yes
