#!/bin/sh
# disks.sh - on Azure a node's data outlive its machine, and its disks change in place
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"

cloud_alone
start_azure
export MEMORIES_CONSISTENT_AFTER_S=1 # what is removed here is gone, and not too new to be seen

data='[one for one in state["disks"] if "osType" not in one["properties"]]'
root='[one for one in state["disks"] if "osType" in one["properties"]]'
identity="[one['properties']['uniqueId'] for one in $data]"
running='[runs for _, runs in look("sizes").values()]'
looks_like() { cloud_is "[(one['sku']['name'], one['properties']['diskSizeGB']) for one in $1]" "[('$2', $3)]"; }

# disks KEYS-OF-ROOT KEYS-OF-DATA [KEYS]: the configuration of the node
disks() { cloud_config node "hardware: {storage: {root_volume: {$1}, data_volume: {$2}$kept}}, ${3:-}"; }
update() {
    cloud_forget
    expect "${1:-0}" "$cloud_program" update --no-wait node "$test_dir/node.yaml"
}
lose_machine() { cloud_steer remove "$(cloud_ask 'json.dumps([state["virtualMachines"][0]["id"]])')"; }
# in_place DEALLOCATIONS: the update keeps the machine and its data
in_place() {
    update
    cloud_is "calls.count('virtualMachines.deallocate'), 'virtualMachines.delete' in calls, $running" "($1, False, [True])"
    cloud_is "$identity" "$same"
}

# changes: of a disk that outlives its machine, or of one that was created with it
changes() {
    disks 'size: 30' 'size: 10'
    cloud_deploy 0 node
    same=$(cloud_ask "$identity")

    disks 'size: 30' 'size: 20'
    in_place 0
    looks_like "$data" Premium_LRS 20

    disks 'size: 40' 'size: 20'
    in_place 1
    looks_like "$root" Premium_LRS 40

    # A size without premium storage comes after the disks that it can't have, and goes before them.
    disks 'size: 40, type: StandardSSD_LRS' 'size: 20, type: Standard_LRS' 'vm_size: Standard_D2_v5'
    in_place 1
    looks_like "$root" StandardSSD_LRS 40
    looks_like "$data" Standard_LRS 20
    fast='type: PremiumV2_LRS'
    disks 'size: 40' "size: 25, $fast, iops: 4000" 'vm_size: Standard_D2s_v5'
    in_place 1
    looks_like "$data" PremiumV2_LRS 25

    speed="[(one['properties']['diskIOPSReadWrite'], one['properties']['diskMBpsReadWrite']) for one in $data]"
    cloud_is "$speed" '[(4000, 125)]'
    disks 'size: 40' "size: 5000, $fast, throughput: 200"
    in_place 0
    cloud_is "$speed" '[(3000, 200)]'

    disks 'size: 40' 'size: 5000'
    update 3
    contains "$err" "Azure can't convert a disk of type PremiumV2_LRS to Premium_LRS"
    cloud_gone node
}
kept=', keep_data: false'
changes

# A stopped node's disk grows before it is converted, and is converted only where that type is offered.
disks 'size: 30' 'size: 10' 'zone: "1"'
cloud_deploy 0 node
expect 0 "$cloud_program" stop node
disks 'size: 30' 'size: 20, type: PremiumV2_LRS' 'zone: "1"'
cloud_steer settings "{\"restricted\": [\"$cloud_region-1/PremiumV2_LRS\"]}"
update 3
contains "$err" "PremiumV2_LRS is not offered at the node's location"
cloud_steer settings '{"restricted": [], "copying_ms": 3600000}'
update
looks_like "$data" PremiumV2_LRS 20
cloud_steer settings '{"copying_ms": 0}'
cloud_gone node

kept=
changes

# ---- The disk goes to the successor, in the type that this is to have ----

disks 'size: 30' 'size: 10'
cloud_deploy 0 node
same=$(cloud_ask "$identity")
# Somebody has made it larger than it is to become.
cloud_request -o /dev/null -X PATCH -H 'Authorization: Bearer simulated-token' --data-raw '{"properties": {"diskSizeGB": 12}}' \
    "$cloud_url$(cloud_ask "${data}[0]['id']")?api-version=2023-10-02"
disks 'size: 30' 'size: 11'
in_place 0
disks 'size: 30' 'size: 5000'
update 3
contains "$err" "past 4096 GB"
disks 'size: 30, type: Standard_LRS' 'size: 12, type: Standard_LRS' 'vm_size: Standard_D2_v5'
lose_machine
update
cloud_is "'virtualMachines.createOrUpdate' in calls, 'virtualMachines.deallocate' in calls, $identity" "(True, False, $same)"
looks_like "$data" Standard_LRS 12

# A successor has come and gone while nothing waited for it.
cloud_lose_successor node virtualMachines.createOrUpdate virtualMachines
expect 0 "$cloud_program" resume --no-wait node
cloud_is "$identity, $running" "($same, [True])"

# Somebody deletes the machine, and the record is lost. The file asks for more than the disk has.
id=$(cloud_ask 'state["resourceGroups"][0]["tags"]["memories-deployment"]')
lose_machine
cloud_is "$identity" "$same"
export MEMORIES_STATE_DIR="$test_dir/other"
disks 'size: 30, type: Standard_LRS' 'size: 14, type: Standard_LRS' 'vm_size: Standard_D2_v5'
expect 0 "$cloud_program" recover "$id" "$test_dir/node.yaml"
expect 0 "$cloud_program" resume --no-wait "$id"
cloud_is "$identity, [one['properties']['diskState'] for one in $data]" "($same, ['Attached'])"
looks_like "$data" Standard_LRS 14
cloud_gone "$id"

# ---- Many are created by one request; a quota is checked before ----

printf '{topology: consensus, provider: azure, config: {region: westeurope, consensus: {min_nodes: 3}}}' >"$test_dir/group.yaml"
cloud_steer settings '{"quotas": {"PremiumDiskCount": 5}}'
cloud_deploy 1 group
contains "$err" "quota allows 5 PremiumDiskCount in westeurope; 0 are in use, and the nodes need 6 more"
cloud_steer settings '{"quotas": {}}'
cloud_deploy 1 group '{"action": "disks.createOrUpdate", "kind": "fail", "code": "InvalidParameter", "zone": "2"}'
cloud_is state '{}'
cloud_deploy 0 group
cloud_is "calls.count('deployments.createOrUpdate'), 'disks.createOrUpdate' in calls, len($data)" '(1, False, 3)'
cloud_gone group
equal "$(cat "$test_dir/azure.log")" ""
