#!/bin/sh
# disks.sh - on Google Cloud a node's data disk outlives its instance, and disks grow and get faster while it runs
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/cloud_role.sh"
. "$srcdir/tests/end_to_end/lib/cloud_recover.sh"

cloud_alone
start_gcp
hold_role includedPermissions

data='[one for one in state["disks"] if "sourceImage" not in one]'
instance='state["instances"][0]'
sizes="[one['diskSizeGb'] for one in ${instance}['disks']]"
changes='sorted(one for one in calls if not one.endswith((".get", "Family", "List", ".list", "Permissions")))'
remove_instance() { cloud_steer remove "$(cloud_ask "json.dumps([${instance}['name']])")"; }
refused() {
    code=$1 name=$2
    shift 2
    cloud_forget
    expect "$code" "$cloud_program" update --no-wait "$name" "$test_dir/$name.yaml" "$@"
    cloud_is "$changes" '[]'
}

# ---- The disk goes to the instance's successor ----

cloud_config kept ''
cloud_deploy 0 kept
cloud_is "[(one['deviceName'], one['autoDelete']) for one in ${instance}['disks']]" \
    "[('memories-root', True), ('memories-data', False)]"
contains "$(cloud_ask "user_data($instance)")" /dev/disk/by-id/google-memories-data
disk=$(cloud_ask "[(one['id'], one['users']) for one in $data]")
is_kept() { cloud_is "[(one['id'], one['users']) for one in $data]" "$disk"; }

first=$(cloud_ask "${instance}['id']")
expect 0 "$cloud_program" update kept --set config.hardware.storage.root_volume.type=pd-ssd
cloud_is "${instance}['id'] == '$first'" False
is_kept
remove_instance
expect 0 "$cloud_program" resume kept --no-wait
is_kept

# The request id of a successor that has come and gone is spent.
cloud_lose_successor kept instances.insert instances
expect 0 env MEMORIES_CONSISTENT_AFTER_S=1 "$cloud_program" resume kept --no-wait
is_kept

# It holds its node in a zone without capacity.
remove_instance
cloud_steer settings '{"exhausted": ["us-west1-a"]}'
expect 1 "$cloud_program" resume kept --no-wait
cloud_steer settings '{"exhausted": []}'
expect 0 "$cloud_program" resume kept --no-wait
is_kept

# To name its type is not to ask for another size.
expect 0 memories plan kept --set config.hardware.storage.data_volume.type=pd-balanced
contains "$out" ": 0 operations"

# No request changes its type.
refused 1 kept --set config.hardware.storage.data_volume.type=pd-ssd
contains "$err" "its data disk is replaced"
expect 0 memories plan kept --set config.hardware.storage.data_volume.type=pd-ssd
contains "$err" "can't change the type of a disk"
refused 3 kept --set config.machine_type=n4-standard-2 --set config.hardware.storage.root_volume.type=hyperdisk-balanced
contains "$err" "n4-standard-2 can't use a data disk of type pd-balanced"
contains "$err" "create a backup first"

# It is found without a record, and without its instance.
remove_instance
id=$(cloud_ask 'state["networks"][0]["name"]')
recover_from "$test_dir/kept.yaml"
expect 0 "$cloud_program" resume "$id" --no-wait
is_kept
cloud_gone "$id"

# A zone that has no room for the disk is left too.
cloud_steer settings '{"exhausted": ["us-west1-a/pd-balanced"]}'
cloud_deploy 0 kept
cloud_is "[one['zone'][-1] for one in $data]" "['b']"
cloud_gone kept
cloud_steer settings '{"exhausted": []}'

# ---- Size and speed, of a disk that lasts and of those that came with the instance ----

for keep in true false; do
    cloud_config fast "machine_type: n4-standard-2, hardware: {storage: {keep_data: $keep,
        root_volume: {size: 20, type: hyperdisk-balanced, iops: 3000}, data_volume: {size: 10, type: hyperdisk-balanced}}}"
    cloud_deploy 0 fast
    sed -i 's/size: 20/size: 30/; s/iops: 3000/iops: 4000/; s/size: 10,/size: 50, iops: 20000, throughput: 200,/' "$test_dir/fast.yaml"
    cloud_forget
    cloud_steer faults '[{"action": "disks.update", "kind": "reset_after"}]'
    change fast
    cloud_is "sorted(set($changes)), $sizes" "(['disks.update'], ['30', '50'])"
    cloud_is 'sorted((one["provisionedIops"], one.get("provisionedThroughput")) for one in state["disks"])' \
        "[('20000', '200'), ('4000', None)]"
    sed -i 's/size: 50,/size: 60,/' "$test_dir/fast.yaml"
    cloud_forget
    cloud_steer faults '[{"action": "disks.resize", "kind": "reset_after"}]'
    change fast
    cloud_is "sorted(set($changes)), $sizes" "(['disks.resize'], ['30', '60'])"
    refused 1 fast --set config.hardware.storage.data_volume.size=40
    cloud_gone fast
done

cloud_config extreme 'machine_type: n2-standard-2, hardware: {storage: {data_volume: {type: pd-extreme, iops: 10000}}}'
cloud_steer settings '{"quotas": {"SSD_TOTAL_GB": 600}}'
cloud_deploy 0 extreme
refused 3 extreme --set config.hardware.storage.data_volume.iops=20000
contains "$err" "can't change the iops"
refused 1 extreme --set config.hardware.storage.root_volume.size=120
contains "$err" "the nodes need 100 more"
cloud_gone extreme

# ---- The role as it was before disks lasted ----

hold_less 'one not in ["compute.disks." + verb for verb in ("get", "list", "resize", "update", "use")]'
cloud_forget
cloud_deploy 1 kept
contains "$err" "--add-permissions=compute.disks.get,compute.disks.list,compute.disks.use"
cloud_is "$changes" '[]'
cloud_steer settings '{"disabled": ["cloudresourcemanager.googleapis.com"]}'
cloud_deploy 1 kept
contains "$err" "keep_data: false"
cloud_steer settings '{"disabled": []}'

cloud_deploy 0 fast
change fast --set config.machine_type=c4-standard-4
refused 1 fast --set config.machine_type=c4-standard-4 --set config.hardware.storage.root_volume.size=40
contains "$err" "a larger disk needs permissions that the credentials lack in the project memories-tests: compute.disks.resize"
cloud_gone fast
equal "$(cat "$test_dir/gcp.log")" ""
