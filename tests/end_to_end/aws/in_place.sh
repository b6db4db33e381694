#!/bin/sh
# in_place.sh - disks, instance profiles and security groups change on the instance that is there
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"

cloud_alone "$@"
refuse_logins
start_aws

changes='[call for call in calls if not call.startswith(("Describe", "Get", "List"))]'
# update CODE KEY=VALUE…: the instance stays
update() {
    code=$1
    shift
    for setting; do
        set -- "$@" --set "$setting"
        shift
    done
    instance=$(aws_ask 'state["instance"][0]["id"]')
    aws_forget
    expect "$code" "$aws_program" update --no-wait node "$@"
    aws_is '[one["id"] for one in state["instance"]]' "['$instance']"
}
volumes_are() {
    aws_is '[(one["size"], one["type"], one["iops"], one["throughput"])
        for one in sorted(look("world")["volume"], key=lambda one: one["device"])]' "$1"
}
root=hardware.storage.root_volume data=hardware.storage.data_volume

# ---- Disks: the data disk that outlives the instance, and the one that ends with it ----

for keeps in true false; do
    aws_config node "hardware: {storage: {keep_data: $keeps, data_volume: {size: 30}}}"
    aws_deploy 0 node
    aws_steer settings '{"modifying_ms": 300}'
    update 0 $root.size=40 $data.size=60 $data.iops=4000 $data.throughput=250
    aws_is "$changes" "['ModifyVolume', 'ModifyVolume']"
    volumes_are "[(40, 'gp3', 3000, 125), (60, 'gp3', 4000, 250)]"
    aws_steer settings '{"modifying_ms": 0}'
    # EC2 would keep a speed that is not named.
    update 0 "$data={size: 60}"
    aws_is "$changes" "['ModifyVolume']"
    volumes_are "[(40, 'gp3', 3000, 125), (60, 'gp3', 3000, 125)]"
    expect 1 "$aws_program" update --no-wait node --set $data.size=50
    contains "$err" "a disk can't shrink"
    [ $keeps = false ] || aws_gone node
done

aws_steer faults '[{"action": "modification", "kind": "launch", "code": "no room for it"}]'
update 1 $root.type=gp2
contains "$err" "EC2 failed to modify the volume"
contains "$err" "no room for it"
# Nobody waits for the optimization, but until its end EC2 takes no further change.
aws_steer settings '{"optimizing_ms": 3600000}'
update 0 $root.type=gp2
volumes_are "[(40, 'gp2', 120, None), (60, 'gp3', 3000, 125)]"
update 1 $root.size=50
contains "$err" "only after the previous one has finished"
aws_is '[one["state"] for one in state["instance"]]' "['running']"
aws_gone node

# ---- Instance profiles ----

profile_is() { aws_is '[(one["profile"], one["metadata"]["HttpPutResponseHopLimit"]) for one in state["instance"]]' "[$1]"; }
aws_config node 'hardware: {storage: {keep_data: false}}'
aws_deploy 0 node
aws_steer settings '{"profile_ms": 500}'
update 0 logging.cloudwatch.enabled=true
aws_steer settings '{"profile_ms": 0}'
own=$(aws_ask 'state["instanceProfile"][0]["id"]')
profile_is "('$own', '1')"

# The published policy lets its holder pass only roles whose names begin so.
for name in memories-web memories-jobs admin; do aws_steer profile "\"$name\""; done
update 0 iam_instance_profile=memories-web
contains "$err" "only if the profile's role has the policy CloudWatchAgentServerPolicy"
profile_is "('memories-web', '2')"
aws_is 'sorted(one["id"] for one in state["role"])' "['admin', 'memories-jobs', 'memories-web']"
update 0 iam_instance_profile=arn:aws:iam::123456789012:instance-profile/memories-jobs
aws_is "$changes" "['ReplaceIamInstanceProfileAssociation']"
update 1 iam_instance_profile=admin
contains "$err" "need iam:PassRole for the profile's role"
update 3 iam_instance_profile=memories-wbe
contains "$err" "must name an instance profile of this account"
profile_is "('memories-jobs', '2')"
update 0 iam_instance_profile=memories-jobs
expect 0 "$aws_program" stop node
update 0 iam_instance_profile=memories-web
profile_is "('memories-web', '2')"
expect 0 "$aws_program" update --no-wait node "$test_dir/node.yaml"
profile_is "(None, '1')"
expect 0 "$aws_program" delete node

# ---- Security groups, in the network of another deployment ----

aws_config host ''
aws_deploy 0 host
group=$(aws_ask 'next(one["id"] for one in look("world")["securityGroup"] if one["name"] == "default")')
aws_config guest "subnet_ids: [$(aws_ask 'state["subnet"][0]["id"]')]"
aws_deploy 0 guest
aws_forget
expect 0 "$aws_program" update --no-wait guest --set "security_group_ids=[$group]"
aws_is "[call for call in $changes if 'Instance' in call]" "['ModifyInstanceAttribute']"
aws_is 'state["instance"][1]["groups"], len(state["securityGroup"])' "(['$group'], 1)"
expect 0 "$aws_program" update --no-wait guest "$test_dir/guest.yaml"
aws_is 'state["instance"][1]["groups"] == [state["securityGroup"][1]["id"]]' True
expect 0 "$aws_program" delete guest
expect 0 "$aws_program" delete host
