#!/bin/sh
# change_keys.sh - change_order.sh tests each key of a workload's schema under slow and streaming clients
#
# registry.sh changes those of an image. Only a swarm takes `replicas`.
. "${srcdir:-.}/tests/assert.sh"

here=$srcdir/tests/end_to_end/standalone
tested=$({
    sed -n 's/^\([a-z0-9_]*\)[.=].*/\1/p' "$here/change_keys.txt"
    sed -n 's/^changes \([a-z_]*\) .*/\1/p' "$here/registry.sh"
} | sort -u)
# The core turns `secrets` into `environment`.
known=$(jq -r '."$defs".memories_workload.properties | keys - ["replicas", "secrets"] | .[]' \
    "$srcdir/operations/schemas/config.json" | sort)
equal "$tested" "$known"
