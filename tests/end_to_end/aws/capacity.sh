#!/bin/sh
# capacity.sh - no room at AWS: nodes go to another zone, and none gets the majority of a group when it need not
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"

start_aws
aws_config plain ''
printf '{topology: consensus, provider: aws, config: {region: us-west-2, consensus: {algorithm: raft, min_nodes: 3}}}' >"$test_dir/three.yaml"
printf '{topology: consensus, provider: aws, config: {region: us-west-2, consensus: {algorithm: raft, min_nodes: 5}}}' >"$test_dir/five.yaml"
zones='sorted(one["zone"] for one in state["instance"])'
tokens='len({launch["parameters"]["ClientToken"] for launch in launches})'

full() { printf '{"action": "%s", "kind": "capacity", "zone": "us-west-2%s", "count": 0}' "$1" "$2"; }

aws_deploy 0 plain "$(full RunInstances a)"
contains "$err" "us-west-2a currently has no capacity for t3.medium: InsufficientInstanceCapacity"
contains "$err" "could not be created for lack of capacity; retrying in another location"
contains "$err" "node node1: us-west-2a currently has no capacity for t3.medium: the node is placed in us-west-2b"
aws_is "$zones" "['us-west-2b']"
aws_is "$tokens == len(launches)" True
aws_forget
expect 0 "$aws_program" resume plain --no-wait
aws_is '[call for call in calls if not call.startswith(("Describe", "Get"))]' '[]'
aws_gone plain

# A launch may fail after its reply: the instance says why it has ended.
aws_deploy 0 plain "$(full launch a)"
contains "$err" "Server.InsufficientInstanceCapacity: it failed to launch"
aws_is "$zones" "['us-west-2b']"
aws_gone plain
aws_deploy 0 plain '{"action": "launch", "code": "Server.InternalError", "kind": "launch"}'
aws_is 'len(launches), '"$tokens"', len(state["instance"])' '(2, 2, 1)'
aws_gone plain
aws_deploy 1 plain '{"action": "launch", "code": "Client.VolumeLimitExceeded", "kind": "launch", "count": 0}'
contains "$err" "node/node1 was not created: Client.VolumeLimitExceeded: it failed to launch"
aws_is 'len(launches)' 1
aws_is state '{}'

# An image that was withdrawn is replaced by the present one, for nodes that are made from then on; one that the
# configuration names comes before what was chosen.
image='[one["image"] for one in state["instance"]]'
aws_deploy 0 plain
aws_is "$image" "['ami-0a64000000000001']"
aws_steer settings '{"republished": true}'
expect 0 memories plan --deployment plain "$test_dir/plain.yaml"
contains "$out" "0 operations"
aws_steer terminate "$(aws_ask 'json.dumps([one["id"] for one in state["instance"]])')"
expect 0 "$aws_program" resume plain --allow-data-loss --no-wait
contains "$err" "image: ami-0a64000000000001 is no longer available: new x86_64 nodes use ami-0a64000000000003"
aws_is "$image" "['ami-0a64000000000003']"
sed 's/{region/{image: ami-0123456789abcdef0, region/' "$test_dir/plain.yaml" >"$test_dir/other.yaml"
expect 0 memories plan --deployment plain "$test_dir/other.yaml"
contains "$out" "0 operations"
aws_steer settings '{"republished": false}'
aws_gone plain

# A zone that somebody asked for is no other one.
aws_config asked 'zone: us-west-2a'
aws_deploy 1 asked "$(full RunInstances a)"
contains "$err" "try again later, or choose another zone or instance_type"
aws_is state '{}'

# Members of a group go to another zone with their addresses, which the others know; no zone gets the majority of them.
if command -v etcd >/dev/null; then
    aws_deploy 0 three "$(full RunInstances b)"
    contains "$err" "node node2: us-west-2b currently has no capacity for t3.medium: the node is placed in us-west-2d"
    aws_is "$zones" "['us-west-2a', 'us-west-2c', 'us-west-2d']"
    aws_is 'sorted(one["address"] for one in state["instance"])' "['10.0.0.4', '10.0.16.4', '10.0.8.4']"
    aws_is 'len(state["subnet"])' 3
    aws_gone three
    aws_steer settings '{"interface_ms": 1500}' # for which an address stays taken
    aws_deploy 0 five "$(full RunInstances a), $(full launch c)"
    aws_is 'max(sum(one["zone"] == zone for one in state["instance"]) for zone in {one["zone"] for one in state["instance"]})' 3
    aws_is "$zones" "['us-west-2b', 'us-west-2b', 'us-west-2d', 'us-west-2d', 'us-west-2d']"
    aws_steer settings '{"interface_ms": 0}'
    aws_gone five
else
    skip_part "etcd is not installed"
fi
