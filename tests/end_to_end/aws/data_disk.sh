#!/bin/sh
# data_disk.sh - a node's data are on a volume that goes to each successor of its instance, and ends with the deployment
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"

cloud_alone "$@"
refuse_logins
start_aws
export MEMORIES_CONSISTENT_AFTER_S=2

instance() { aws_ask 'state["instance"][0]["id"]'; }
# The one data disk is the first one, and the one instance has it.
has_disk() {
    aws_is '[(one["id"], one["state"], one["instance"], one["device"]) for one in state["volume"]]' \
        "[('$disk', 'in-use', '$(instance)', '/dev/sdf')]"
    aws_is 'len(state["instance"])' 1
}

# EC2 attaches only an available volume, to an instance that runs: nothing is asked too early.
aws_steer settings '{"launch_ms": 400, "volume_ms": 400}'
aws_config kept 'hardware: {storage: {data_volume: {size: 30, type: IO2, iops: 500}}}'
aws_deploy 0 kept
aws_is '[(one["size"], one["type"], one["iops"], one["encrypted"]) for one in state["volume"]]' "[(30, 'io2', 500, True)]"
aws_is '[call["result"] for call in look("calls") if call["action"] == "AttachVolume"]' "['ok']"
aws_is 'len(launches[0]["parameters"]["BlockDeviceMapping"]), "find_data_disk" in user_data_text(launches[0])' '(1, True)'
disk=$(aws_ask 'state["volume"][0]["id"]')
has_disk

# A key pair takes another instance, which waits until its predecessor has let the volume go.
aws_steer settings '{"launch_ms": 0, "volume_ms": 0, "detach_ms": 1000}'
first=$(instance)
expect 0 "$aws_program" update kept --set key_name=other
different "$(instance)" "$first" "the instance is the same"
has_disk
printf '%s\n' "$err" | lacks "memories restart"

# Somebody detaches it, and the instance still lists it.
aws_steer detach "\"$disk\""
expect 0 "$aws_program" update --no-wait kept --set key_name=other
contains "$err" "memories restart"
has_disk
aws_steer settings '{"detach_ms": 0}'

# The token of a successor that has come and gone is spent.
cloud_lose_successor kept RunInstances instance
expect 0 "$aws_program" resume --no-wait kept
has_disk

# Somebody terminates the instance, and the state is lost as well.
aws_steer terminate "[\"$(instance)\"]"
aws_is '[one["state"] for one in state["volume"]]' "['available']"
id=$(aws_ask 'state["volume"][0]["tags"]["memories-deployment"]')
rm -r "$MEMORIES_STATE_DIR"
expect 0 "$aws_program" recover "$id" "$test_dir/kept.yaml" --name kept
expect 0 "$aws_program" resume --no-wait kept
has_disk
aws_steer settings '{"detach_ms": 1000}'
aws_gone kept
aws_steer settings '{"detach_ms": 0}'

# Killed before the volume is attached: whatever command comes next, the node gets it.
aws_config plain ''
for command in "resume --no-wait plain" "update --no-wait plain --set instance_type=t3.large" "stop plain"; do
    aws_steer faults '[{"action": "RunInstances", "kind": "hold"}]'
    "$aws_program" deploy --no-wait --name plain "$test_dir/plain.yaml" >"$test_dir/deploy.out" 2>&1 &
    killed=$!
    is_held() { [ "$(aws_look held)" = 1 ]; }
    wait_until 60 is_held
    kill -9 $killed
    wait $killed || true
    aws_steer faults '[]'
    disk=$(aws_ask 'state["volume"][0]["id"]')
    expect 0 memories show plain
    # shellcheck disable=SC2086 # its words
    expect 0 "$aws_program" $command
    has_disk
    aws_gone plain
done

# Without capacity in its zone a new node goes to another one, and its empty disk does not stay behind.
aws_deploy 0 plain '{"action": "RunInstances", "kind": "capacity", "zone": "us-west-2a", "count": 0}'
aws_is '[one["zone"] for one in state["volume"] + state["instance"]]' "['us-west-2b', 'us-west-2b']"
aws_gone plain

# So it does without capacity for its disk.
aws_deploy 0 plain '{"action": "CreateVolume", "kind": "capacity", "code": "InsufficientVolumeCapacity", "zone": "us-west-2a", "count": 0}'
contains "$err" "us-west-2a currently has no capacity for a data disk: the node is placed in us-west-2b"
aws_is '[one["zone"] for one in state["volume"] + state["instance"]]' "['us-west-2b', 'us-west-2b']"
aws_gone plain

# The former policy is found out before anything is created, and is enough for nodes without such a disk.
aws_allow_former
aws_deploy 1 plain
contains "$err" "the nodes need data disks"
contains "$err" "which adds ec2:AttachVolume, ec2:CreateVolume"
aws_is '[call for call in calls if not call.startswith(("Describe", "Get"))]' '[]'
expect 0 memories doctor aws
contains "$out" "can neither create data disks nor modify disks"
aws_config former 'hardware: {storage: {keep_data: false}}'
aws_deploy 0 former
expect 0 "$aws_program" update --no-wait former --set instance_type=t3.large
aws_forget
expect 1 "$aws_program" update --no-wait former --set hardware.storage.root_volume.size=50
contains "$err" "the nodes' disks must be modified in place"
expect 1 "$aws_program" update --no-wait former --set logging.cloudwatch.enabled=true
contains "$err" "which adds ec2:AssociateIamInstanceProfile"
# There a key pair costs the data, which takes a person's word.
expect 1 "$aws_program" update --no-wait former --set key_name=other
contains "$err" "--allow-data-loss"
aws_is '[call for call in calls if not call.startswith(("Describe", "Get"))]' '[]'
aws_gone former
