#!/bin/sh
# plan.sh - what a configuration becomes on Azure: golden files; and what can't be is said
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"
. "$srcdir/tests/end_to_end/lib/golden.sh"

start_azure
golden azure "$srcdir"/tests/golden/azure/*.yaml

# Azure's rules know few protocols: to let another one in would open all ports.
expect 3 memories plan "$srcdir/tests/golden/azure/workers.yaml" \
    --set 'config.network.security.rules=[{name: tunnel, protocol: gre, source_ranges: [203.0.113.0/24]}]'
contains "$err" "the rule tunnel is for the IP protocol 47, which an Azure security rule can't select"
