#!/bin/sh
# user_data.sh - what the nodes of the largest cluster are told fits into each cloud's user data
. "${srcdir:-.}/tests/env.sh"
if [ $# -eq 0 ]; then
    for cloud in gcp azure aws; do sh "$0" $cloud; done
    exit
fi
# shellcheck source=tests/end_to_end/lib/aws.sh
. "$srcdir/tests/end_to_end/lib/$1.sh"
cloud_alone "$@"
"start_$1"

echo "{topology: postgres, provider: $1, config: {region: $cloud_region, postgres: {nodes: 7}, network: {load_balancer: true}}}" >"$test_dir/one.yaml"
cloud_deploy 0 one
cloud_gone one
