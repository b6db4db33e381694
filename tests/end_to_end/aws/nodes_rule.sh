#!/bin/sh
# nodes_rule.sh - a rule with the source "nodes" follows the public addresses that a cloud picks
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/redis.sh"
cloud_alone "$@"
start_aws
mkdir "$test_dir/redis"
build_redis "$test_dir/redis"
MEMORIES_PLUGIN_PATH=$MEMORIES_PLUGIN_PATH:$test_dir/redis

admits_its_nodes() {
    memories show cache --json >"$test_dir/shown"
    addresses=$(jq -r '.. | .outputs?.public_ip? // empty' "$test_dir/shown" | sort -u)
    equal "$(echo "$addresses" | wc -l)" 3
    sent=$(cloud_ask '[one["parameters"] for one in requests if one["action"] == "AuthorizeSecurityGroupIngress"]')
    for address in $addresses; do contains "$sent" "$address/32"; done
    memories plan cache | finds ': 0 operations'
}

expect 0 "$cloud_program" deploy "$test_dir/cache.yaml" --provider aws --set "region=$cloud_region" \
    --set 'network.operators=[198.51.100.0/24]' --no-wait
admits_its_nodes
former=$addresses
expect 0 "$cloud_program" stop cache
expect 0 "$cloud_program" start cache --no-wait
admits_its_nodes
sent=$(cloud_ask '[one["parameters"] for one in requests if one["action"] == "RevokeSecurityGroupIngress"]')
for address in $former; do contains "$sent" "$address/32"; done
