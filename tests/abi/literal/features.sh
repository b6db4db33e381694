#!/bin/sh
# features.sh - builds, jobs, domains and `uses`, on the provider of each ABI that keeps only what its pages said
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/abi/literal/cases.sh"

for release in $(distinct_abis); do
    for name in build domain uses; do try "$release:$name"; done
done
