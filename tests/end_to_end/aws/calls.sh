#!/bin/sh
# calls.sh - how many calls deployments on AWS take: within their bounds, and as `memories plan --calls` has said
#
# Nothing runs on these nodes: what is counted ends when they are there. The program is the one of the crash tests, which
# leaves no process in the background to wait for the whole.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"

cloud_alone "$@"
refuse_logins
start_aws
deploys=$builddir/tests/end_to_end/memories-crash
[ -x "$deploys" ] || skip "$deploys is not built"

# told_of OPTION…: what `memories plan --calls` says, in $told: {action: calls}
told_of() {
    expect 0 memories plan --calls --json "$@"
    told=$(printf '%s' "$out" | python3 -c 'import json, sys; print({c["action"]: c["count"] for c in [{"action": a, "count": sum(c["count"] for c in d["calls"] if c["action"] == a)} for d in [json.load(sys.stdin)] for a in sorted({c["action"] for c in d["calls"]})]})')
}
# counted NAME FILE MOST MOST_OF_A_LOOK [LATER]: nodes that wait for their disks may be launched after the others, and
# take so many looks of their own
counted() {
    told_of "$2"
    aws_forget
    expect 0 "$deploys" deploy --no-wait --name "$1" "$2"
    later=$(aws_ask "min(${5:-0}, max(0, calls.count('DescribeInstances') - ${told}['DescribeInstances']))")
    aws_is "{action: calls.count(action) - $later * (action == 'DescribeInstances') for action in sorted(set(calls))}" "$told"
    calls=$(aws_ask 'len(calls)')
    [ "$calls" -le "$3" ] || fail "$1 took $calls calls, more than $3: $(aws_ask calls)"
    aws_forget
    expect 0 memories show "$1"
    look=$(aws_ask 'len(calls)')
    [ "$look" -le "$4" ] || fail "to look at $1 took $look calls, more than $4: $(aws_ask calls)"
    echo "$1: $calls calls, and $look for a look"
    expect 0 memories delete "$1"
    aws_is state '{}'
}
config() { printf '{topology: %s, provider: aws, config: {region: us-west-2, %s}}' "$2" "$3" >"$test_dir/$1.yaml"; }

config standalone standalone ''
config consensus3 consensus 'consensus: {algorithm: raft, min_nodes: 3}'
config consensus5 consensus 'consensus: {algorithm: raft, min_nodes: 5}'
config swarmed5 swarmed 'swarm: {manager_nodes: 3, worker_nodes: 5}'
config swarmed97 swarmed 'swarm: {manager_nodes: 3, worker_nodes: 97}'
counted standalone "$test_dir/standalone.yaml" 23 8
# What runs in the account comes in pages that fit into memory, however many addresses its instances have.
told_of "$test_dir/standalone.yaml"
aws_is '[request["parameters"]["MaxResults"] for request in requests if "instance-state-name" in str(request)]' "['100']"
counted consensus3 "$test_dir/consensus3.yaml" 32 8
counted consensus5 "$test_dir/consensus5.yaml" 37 8
counted swarmed5 "$test_dir/swarmed5.yaml" 42 11 1
counted swarmed97 "$test_dir/swarmed97.yaml" 42 11 1
# Agents that end would make the log group again: it goes when the instances have ended.
aws_steer settings '{"terminate_ms": 500}'
counted monitoring "$srcdir/examples/monitoring.yaml" 31 13
aws_is '"DescribeInstances" in calls[calls.index("TerminateInstances"):calls.index("DeleteLogGroup")]' True
aws_steer settings '{"terminate_ms": 0}'
counted private "$srcdir/tests/golden/aws/private.yaml" 32 13
config static consensus 'consensus: {algorithm: raft, min_nodes: 3}, network: {static_ips: true}'
counted static "$test_dir/static.yaml" 39 9

# ---- Changes: each thing is asked for once, and what they take is told beforehand as well ----

# changed NAME FILE COMMAND…: the command changes the deployment to what the file says
changed() {
    name=$1
    told_of --deployment "$name" "$2"
    shift 2
    aws_forget
    expect 0 "$@"
    aws_is '{action: calls.count(action) for action in sorted(set(calls))}' "$told"
}

config swarmed8 swarmed 'swarm: {manager_nodes: 3, worker_nodes: 8}'
expect 0 "$deploys" deploy --no-wait --name grows "$test_dir/swarmed5.yaml"
changed grows "$test_dir/swarmed8.yaml" "$deploys" scale grows --no-wait --worker-nodes 8
calls=$(aws_ask 'len(calls) - calls[::-1].index("RunInstances")') # those behind it ask whether the nodes are there
[ "$calls" -le 16 ] || fail "3 more workers took $calls calls, more than 16: $(aws_ask calls)"
aws_is 'sorted({c for c in calls if calls.count(c) > 1})' "['DescribeInstances', 'RunInstances']"
expect 0 memories delete grows

rules='network: {security: {rules: [{name: web, protocol: tcp, ports: ["%s"], source_ranges: [0.0.0.0/0]}]}}'
config before standalone "$(printf "$rules" 80)"
config rules standalone "$(printf "$rules" 443)"
config type standalone "instance_type: t3.large, $(printf "$rules" 443)"
expect 0 "$deploys" deploy --no-wait --name changes "$test_dir/before.yaml"
config disk standalone "instance_type: t3.large, hardware: {storage: {data_volume: {size: 50}}}, $(printf "$rules" 443)"
for change in rules type disk; do changed changes "$test_dir/$change.yaml" "$deploys" update --no-wait changes "$test_dir/$change.yaml"; done
expect 0 memories delete changes

config reserved standalone 'network: {static_ips: true}'
config larger standalone 'instance_type: t3.large, network: {static_ips: true}'
expect 0 "$deploys" deploy --no-wait --name changes "$test_dir/standalone.yaml"
for change in reserved larger standalone; do
    changed changes "$test_dir/$change.yaml" "$deploys" update --no-wait changes "$test_dir/$change.yaml"
done
expect 0 memories delete changes

expect 1 memories plan --calls --provider local "$srcdir/examples/standalone.yaml"
contains "$err" "the provider local can't estimate the number of API calls"
