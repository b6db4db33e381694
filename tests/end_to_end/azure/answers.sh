#!/bin/sh
# answers.sh - what Azure refuses does not keep a deployment from being read, started again or deleted
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"

cloud_alone
start_azure
refusal() { printf '{"action": "%s", "kind": "refuse", "why": "%s", "count": 0}' "$1" "$2"; }

# Compute is busy with another write.
cloud_config one 'network: {resource_group: ours}, logging: {log_analytics: {enabled: true}}'
cloud_deploy 0 one '{"action": "virtualMachines.createOrUpdate", "kind": "error", "status": 409, "code": "Conflict",
    "message": "The request failed due to conflict with a concurrent request."}'

# Without the subscription's list, each machine is asked whether it runs.
cloud_steer faults "[$(refusal virtualMachines.listAll permission)]"
expect 0 "$cloud_program" stop one
cloud_is '"virtualMachines.instanceView" in calls, [runs for _, runs in look("sizes").values()]' '(True, [False])'

# A machine whose start was refused is off, and is not replaced.
cloud_steer faults "[$(refusal virtualMachines.start capacity)]"
expect 1 "$cloud_program" start --no-wait one
contains "$err" AllocationFailed
cloud_steer faults '[]'
expect 0 "$cloud_program" start --no-wait one
cloud_is 'look("launched"), [runs for _, runs in look("sizes").values()]' '(1, [True])'

# The agent of a machine that is off can't be deleted by itself. What somebody else has put into the group stays.
expect 0 "$cloud_program" stop one
cloud_request -o /dev/null -X PUT -H 'Authorization: Bearer simulated-token' \
    --data-raw '{"location": "westeurope", "properties": {"creationData": {"createOption": "Empty"}, "diskSizeGB": 4}}' \
    "$cloud_url/subscriptions/$AZURE_SUBSCRIPTION_ID/resourceGroups/ours/providers/Microsoft.Compute/disks/theirs?api-version=2023-10-02"
expect 0 "$cloud_program" delete one
contains "$err" "the resource group ours is kept, because it contains resources that do not belong to this deployment: disks/theirs"
cloud_is 'sorted(state), state["resourceGroups"][0]["tags"]' "(['disks', 'resourceGroups'], {})"

# Of the machines in a group, only those that are looked at are asked one by one.
for name in two three; do
    cloud_config "$name" 'network: {resource_group: ours}'
    cloud_deploy 0 "$name"
done
cloud_steer faults "[$(refusal virtualMachines.listAll permission)]"
cloud_forget
expect 0 memories show two
cloud_is 'calls.count("virtualMachines.instanceView")' 1
equal "$(cat "$test_dir/azure.log")" ""
