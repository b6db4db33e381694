#!/bin/sh
# clouds.sh - a domain takes a reserved address, or the balancer that is asked for, on each simulated cloud
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"
cloud_alone

plan() { memories plan "$srcdir/examples/workloads/domain.yaml" --provider "$cloud_name" --set "region=$cloud_region" "$@"; }

echo '{topology: swarmed, config: {network: {domain: shop.example.org}}}' >"$test_dir/swarm.yaml"

for cloud in aws gcp azure; do
    "start_$cloud"
    expect 0 plan
    contains "$err" "you accept its terms of service"
    printf '%s\n' "$out" | lacks balancer
    contains "$out" "address/node1"
    expect 0 plan --set network.load_balancer=true
    contains "$out" "create balancer"
    [ -f "$MEMORIES_IMAGE_DIR/memories-gateway.tar" ] || continue
    expect 0 memories plan "$test_dir/swarm.yaml" --provider "$cloud_name" --set "region=$cloud_region"
    contains "$out" "address/manager-3"
    printf '%s\n' "$out" | lacks -E "balancer|address/worker"
done

echo "a topology that knows no sites is refused"
echo '{topology: fixed, provider: local, config: {network: {domain: shop.test}}}' >"$test_dir/fixed.yaml"
MEMORIES_PLUGIN_PATH=$MEMORIES_PLUGIN_PATH:$builddir/tests/plugins/.libs expect 3 memories validate "$test_dir/fixed.yaml"
contains "$err" "the topology fixed does not support sites"
