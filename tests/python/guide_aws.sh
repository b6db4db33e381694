#!/bin/sh
# guide_aws.sh - the deployment guide's programs for AWS run as they stand, against the simulator
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/python/env.sh"
find_guide
aws_machines
start_aws

# Machines of two deployments can have the same private address, which the simulated internet does not tell apart.
for number in 1 4; do
    guide $number
    expect 0 memories delete "$(memories list --json | grep -o 'standalone-aws-[0-9-]*' | sed -n 1p)"
done
guide 6 7
