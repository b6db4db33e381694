#!/bin/sh
# features.sh - builds, jobs, domains and `uses`, on the provider of each ABI that keeps only what its pages said
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/abi/literal/cases.sh"

for release in "$srcdir"/tests/abi/[0-9]* today; do
    for name in build domain uses; do try "${release##*/}:$name"; done
done
