#!/bin/sh
# matrix.sh [ABI:CASE…] - each case of cases.sh, on the provider of each released ABI that keeps only what its pages said
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/abi/literal/cases.sh"

restores_postgres=yes
if [ $# = 0 ]; then
    for release in $(distinct_abis); do
        for name in workload application site server consensus swarmed postgres; do set -- "$@" "$release:$name"; done
    done
fi
try "$@"
