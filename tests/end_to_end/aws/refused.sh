#!/bin/sh
# refused.sh - what an account's plan, quotas, keys and policy refuse: known beforehand, or told with its cause, and
# never in the way of the other nodes
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"

cloud_alone
start_aws
aws_config plain ''
types='[one["type"] for one in state["instance"]]'
states='sorted(one["state"] for one in state["instance"])'
planned() { # planned CODE KEYS
    aws_config planned "$2"
    expect "$1" memories plan "$test_dir/planned.yaml"
}

# ---- Known beforehand ----

planned 0 'hardware: {cpu: {vcpus: 2}}'
contains "$out$err" "selected t3.medium"
planned 0 'hardware: {cpu: {vcpus: 2}, memory: {ram: 5}}'
contains "$out$err" "selected t3.large"

aws_steer settings '{"plan": "FREE"}'
planned 0 ''
contains "$out$err" "selected t3.small: a low-cost type of the account's free plan"
planned 1 'instance_type: t3.medium'
contains "$err" "the account is on the free plan, which does not include t3.medium"
contains "$err" "c7i-flex.large"
aws_deploy 1 plain '{"action": "GetAccountPlanState", "kind": "refuse"}'
contains "$err" "not eligible for Free Tier"
contains "$err" "choose an instance_type of the free plan"
aws_steer settings '{"plan": "PAID", "disabled_regions": ["eu-south-1"]}'

expect 1 memories plan "$test_dir/plain.yaml" --set config.region=eu-south-1
contains "$err" "enable-region --region-name eu-south-1"

printf '{topology: consensus, provider: aws, config: {region: us-west-2, consensus: {algorithm: raft, min_nodes: 3}}}' \
    >"$test_dir/three.yaml"
expect 0 memories plan "$test_dir/three.yaml" --set config.network.public_ip=false
contains "$out$err" "this machine has no route to the new network"

# ---- Told afterwards ----

aws_deploy 1 plain '{"action": "launch", "kind": "launch", "code": "Client.InternalError", "count": 0}'
contains "$err" "kms:CreateGrant"
aws_is 'len(launches), state' '(1, {})'

aws_config inside 'network: {public_ip: false}'
aws_deploy 1 inside '{"action": "nat", "kind": "nat", "code": "Gateway.NotAttached"}'
contains "$err" "Gateway.NotAttached: it could not be created"
aws_is state '{}'

aws_steer settings '{"public_access": "block-ingress", "vcpu_limit": 3}'
aws_deploy 0 plain
contains "$err" "VPC Block Public Access is on"
planned 1 "subnet_ids: [$(aws_ask 'state["subnet"][0]["id"]')]"
contains "$err" "2 are in use, and the nodes need 2 more"

# A resize counts by its difference, while the node still runs.
aws_forget
expect 1 "$aws_program" update plain --no-wait --set instance_type=t3.xlarge
contains "$err" "2 are in use, and the nodes need 2 more"
aws_is 'calls.count("StopInstances")' 0
expect 0 "$aws_program" update plain --no-wait --set instance_type=t3.large
aws_is "$types" "['t3.large']"
aws_steer settings '{"vcpu_limit": 640}'
planned 0 "subnet_ids: [$(aws_ask 'state["subnet"][0]["id"]')]"
contains "$out$err" "VPC Block Public Access is on"
aws_steer settings '{"public_access": "off"}'

expect 0 "$aws_program" stop plain
aws_forget
aws_steer faults '[{"action": "start", "kind": "start", "code": "Client.InternalError", "count": 0}]'
expect 1 "$aws_program" start plain --no-wait
contains "$err" "the instance was started, but stopped again: Client.InternalError"
contains "$err" "kms:CreateGrant"
aws_is 'calls.count("StartInstances")' 1
aws_steer faults '[]'
expect 0 "$aws_program" start plain --no-wait
aws_is "$states" "['running']"
aws_gone plain

# An instance that AWS does not show yet has no tags for the policy.
aws_deploy 0 plain
aws_steer faults '[{"action": "TerminateInstances", "kind": "refuse"}]'
aws_gone plain

# ---- A refused change goes back by itself, while the refusal lasts ----

aws_config medium ''
expect 0 "$aws_program" deploy --name medium "$test_dir/medium.yaml"
node='[(one["type"], one["state"], one["tags"]["memories-runs"]) for one in state["instance"]], look("shown")'
before=$(aws_ask "$node") shown=$(aws_ask 'look("shown")')
aws_config larger 'instance_type: t3.xlarge'
sed 's/infinity/1d/' "$test_dir/medium.yaml" >"$test_dir/other.yaml"
sed 's/infinity/1d/' "$test_dir/larger.yaml" >"$test_dir/both.yaml"
goes_back() { # goes_back FILE CAUSE RULE
    aws_steer faults "[{$3}]"
    expect 1 "$aws_program" update medium "$test_dir/$1.yaml"
    contains "$err" "$2"
    aws_is "$node" "$before"
}
always='"kind": "refuse", "count": 0'
goes_back both FreeTierRestrictionError "$always"', "action": "ModifyInstanceAttribute", "why": "quota"'
goes_back both TagLimitExceeded "$always"', "action": "CreateTags", "why": "quota"'
goes_back other UnauthorizedOperation "$always"', "action": "ModifyInstanceAttribute"'
goes_back both UnauthorizedOperation '"kind": "refuse", "action": "ModifyInstanceAttribute", "from": 2'
goes_back both VcpuLimitExceeded '"kind": "refuse", "action": "StartInstances", "why": "quota"'
goes_back larger InsufficientInstanceCapacity '"kind": "refuse", "action": "StartInstances", "why": "capacity"'

# With --no-rollback the node stays off, until somebody asks for it to run.
aws_steer faults "[{$always"', "action": "ModifyInstanceAttribute", "why": "quota"}]'
for command in start resume; do
    expect 1 "$aws_program" update medium "$test_dir/larger.yaml" --no-rollback
    contains "$err" "--rollback"
    aws_is "$states" "['stopped']"
    expect 1 "$aws_program" "$command" medium
    contains "$err" "was rolled back to its last working configuration"
    aws_is "$node" "$before"
done

# The time limit ends a request that is never answered. Its own limit has five digits.
aws_steer faults '[{"action": "DescribeInstances", "kind": "hold", "count": 0}]'
expect_timeout "no answer within" "$aws_program" start medium
echo "$err" | finds -E 'no answer within [0-9]{4} ms' || fail "the request had its own limit: $err"
aws_steer faults '[]'
expect 0 "$aws_program" start medium

# The node keeps the type that it was given; the hint must not be to leave out what nobody has named.
expect 3 "$aws_program" update medium --set hardware.cpu.vcpus=8
contains "$err" "an existing node keeps its instance_type until you set a different one"

# The node runs without its last tag too, and the tag does not claim the former user data.
aws_steer faults "[{$always"', "action": "CreateTags", "from": 2}]'
expect 0 "$aws_program" update medium "$test_dir/other.yaml"
contains "$err" "the tag memories-runs can't be set"
aws_is '[(one["state"], one["tags"]["memories-runs"]) for one in state["instance"]]' "[('running', 'unknown')]"
different "$(aws_ask 'look("shown")')" "$shown" "the user data are the former ones"
aws_steer faults '[]'
expect 0 "$aws_program" update medium "$test_dir/medium.yaml"
aws_is "$node" "$before"

# Just after a change of the type, AWS may refuse the start.
aws_steer faults '[{"action": "StartInstances", "kind": "refuse", "code": "InvalidParameterValue", "status": 400,
    "message": "LaunchPlan instance type does not match attribute value"}]'
expect 0 "$aws_program" update medium "$test_dir/larger.yaml"
aws_is "$types, $states" "(['t3.xlarge'], ['running'])"
aws_gone medium

# ---- What is billed stops and goes although another service can't be looked at ----

aws_config alerted 'monitoring: {metrics: [cpu_utilization, memory_usage],
    alerts: [{type: cpu, threshold: 80, duration: 300, notify: [operator@example.org]}]}'
aws_deploy 0 alerted
aws_steer faults "[$(for action in GetRole DescribeAlarms GetTopicAttributes; do
    echo "{$always, \"action\": \"$action\"}"
done | paste -sd, -)]"
aws_forget
expect 0 "$aws_program" stop alerted
aws_is '{"GetRole", "DescribeAlarms", "GetTopicAttributes"} - set(calls)' 'set()'
aws_is "$states" "['stopped']"
expect 0 "$aws_program" delete alerted
aws_is state '{}'
aws_steer faults '[]'

# ---- One node does not hold up the others ----

aws_deploy 0 three
first=$(aws_ask 'json.dumps([state["instance"][0]["id"]])')
expect 0 "$aws_program" stop three
aws_steer settings "{\"scarce\": $first}"
expect 1 "$aws_program" start three --no-wait
contains "$err" InsufficientInstanceCapacity
aws_is "$states" "['running', 'running', 'stopped']"
aws_steer untag "$first"
expect 1 "$aws_program" delete three
contains "$err" "not authorized to perform: ec2:TerminateInstances"
aws_is 'json.dumps([one["id"] for one in state["instance"]])' "$first"
aws_allow_unmarked
aws_gone three

# It is found by fewer requests than there are nodes.
printf '{topology: swarmed, provider: aws, config: {region: us-west-2, swarm: {manager_nodes: 1, worker_nodes: 15}}}' \
    >"$test_dir/many.yaml"
aws_deploy 0 many
expect 0 "$aws_program" stop many
aws_steer settings "{\"scarce\": $(aws_ask 'json.dumps([state["instance"][-1]["id"]])')}"
aws_forget
expect 1 "$aws_program" start many --no-wait
aws_is "$states"'.count("running"), calls.count("StartInstances") <= 10' '(15, True)'
aws_gone many

# ---- Alarms ----

# Throttled calls come back at AWS's pace, and a later store finds the alarms that its configuration does not have.
alert='{type: cpu, threshold: 80, duration: 300}'
aws_config watched "monitoring: {metrics: [cpu_utilization], alerts: [$(seq 9 | sed "s/.*/$alert/" | paste -sd, -)]}"
aws_steer settings '{"alarm_burst": 3}'
aws_deploy 0 watched
aws_is 'len(state["alarm"]), calls.count("PutMetricAlarm") <= 2 * 9' '(9, True)'
id=$(aws_ask 'state["vpc"][0]["tags"]["memories-deployment"]')
expect 0 "$aws_program" recover "$id" "$test_dir/plain.yaml" --state-dir "$test_dir/found"
expect 0 "$aws_program" delete "$id" --state-dir "$test_dir/found"
aws_is state '{}'
# The first store need not wait for what AWS might still hide.
expect 0 env MEMORIES_CONSISTENT_AFTER_S=1 "$aws_program" delete watched
