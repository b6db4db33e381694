#!/bin/sh
# subnets.sh - a topology of somebody else's need not name its nodes' subnets, but on a cloud it has to plan one
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
cloud_alone
start_aws

echo '{topology: fake, provider: aws, config: {region: us-west-2}}' >"$test_dir/bare.yaml"
expect 3 memories plan "$test_dir/bare.yaml"
contains "$err" "the network has no subnet for the node node1"
expect 0 memories deploy "$test_dir/bare.yaml" --name bare --set fake_subnet=true
aws_is '[instance["subnet"] for instance in state["instance"]] == [subnet["id"] for subnet in state["subnet"]]' True
gone bare
