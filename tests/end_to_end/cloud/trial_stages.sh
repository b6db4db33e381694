#!/bin/sh
# trial_stages.sh - the full trial tells time and cost first, goes on after a stage that fails or exceeds a quota, and leaves
# nothing when it is stopped. */trial_booted.sh run its stages on machines
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"
. "$srcdir/tests/end_to_end/lib/cloud_trial.sh"
cloud_alone

statuses() { told '", ".join(stage["status"] for stage in d["stages"])'; }

# offered CLOUD SETTINGS COST: each stage fits a quota of 4 vCPUs
offered() {
    "start_$1"
    cloud_steer settings "$2"
    expect 1 memories doctor "$1" --region "$cloud_region" --trial --stage all
    for stage in server swarm cluster private application; do contains "$err" "trial-$1-$stage has"; done
    contains "$err" "trial-$1-postgres and trial-$1-postgres-app have"
    contains "$err" "The trial takes about 145 minutes."
    contains "$err" "If each stage is billed for a full hour, the total is $3 USD."
    contains "$err" "nothing was created"
    cloud_is state '{}'
}
offered azure '{"quotas": {"cores": 4}}' 2.25

echo "without the stage's machine type the default is taken, if the quota allows it"
offer() { expect "$1" memories doctor "$cloud_name" --region "$cloud_region" --trial --stage cluster ${2:+--set "$2"}; }
cloud_steer settings "{\"restricted\": [\"$cloud_region/Standard_F1als_v7\"]}"
offer 1
contains "$err" "choose another vm_size"
contains "$err" "no stage of the trial can run"
printf '%s\n' "$err" | lacks "The trial costs"
cloud_steer settings '{"quotas": {"cores": 6}}'
offer 1
contains "$err" "uses the provider's defaults instead: there is no size Standard_F1als_v7"
contains "$err" "virtual machine (3)"
contains "$err" "The trial costs at most 0.75 USD per hour"
cloud_steer faults '[{"action": "virtualMachines.createOrUpdate", "kind": "refuse", "count": 0}]'
try_stages 1 cluster
equal "$(told '{call["body"]["properties"]["hardwareProfile"]["vmSize"] for call in d["calls"]
    if "hardwareProfile" in str(call.get("body"))}')" "{'Standard_D2s_v5'}"

offered aws '{"vcpu_limit": 4}' 2.55
expect 1 env MEMORIES_EXAMPLE_DIR=/nowhere memories doctor aws --trial --stage application --stage private
contains "$err" /nowhere/django/memories.yaml
contains "$err" "reinstall the example"
contains "$err" "trial-aws-private has"
cloud_config trial-aws-postgres-app ''
cloud_deploy 0 trial-aws-postgres-app
expect 1 memories doctor aws --trial --stage postgres
contains "$err" "memories delete trial-aws-postgres-app"
cloud_gone trial-aws-postgres-app
offer 2 tags.owner=x
contains "$err" tags
cloud_steer faults '[{"action": "DescribeInstanceTypes", "kind": "refuse", "count": 0}]'
offer 1
contains "$err" UnauthorizedOperation

offered gcp '{"quotas": {"CPUS": 4}}' 1.90

cloud_steer settings '{"quotas": {"CPUS": 2}}'
try_stages 1 cluster
equal "$(statuses)" "not tried"
contains "$out" "the nodes need 3 more"
lacks memories-tests <"$report" # the project, which the refusal names

cloud_steer faults '[{"action": "regionHealthChecks.insert", "kind": "refuse", "count": 0}]'
try_stages 1 server swarm cluster private postgres
equal "$(statuses)" "failed, not tried, not tried, ok, not tried"
equal "$(told 'steps("server", "failed"), steps("server", "ok")')" "('deploy', 'delete left')"
equal "$(told 'steps("private", "ok")')" "deploy marks logs reconfigure delete left"

echo "a database that fails gets no application"
cloud_steer settings '{"quotas": {"CPUS": 4}}'
cloud_steer faults '[{"action": "firewalls.insert", "kind": "refuse", "count": 0}]'
try_stages 1 postgres
equal "$(told 'steps("postgres", "failed"), steps("postgres", "ok")')" "('deploy', 'delete left')"
contains "$out" "app-deploy: the deployment that this stage depends on does not work"

cloud_steer faults '[{"action": "entries.list", "kind": "refuse", "count": 0}]'
cloud_steer settings '{"console": "[ 9.1] memories: apt-get failed\r\nkey of somebody\r\n"}'
on_progress() { :; }
try_stages 1 private
equal "$(told 'stages["private"]["console"]')" "[{'node': 'node1', 'line': 'memories: apt-get failed'}]"
lacks "key of somebody" <"$report"
cloud_steer faults '[]'

# Without machines the server never answers, so the signal comes in the first stage.
on_progress() { case $1 in *'"converge"'*) [ -n "${is_stopped:-}" ] || kill -TERM "$trial" && is_stopped=yes ;; esac; }
try_stages 143 private server
equal "$(statuses)" "failed, not tried"
printf '%s\n' "$out" | lacks "memories resume"
equal "$(told 'stages["private"]["error"]["code"]')" cancelled
