#!/bin/sh
# matrix.sh [ABI:CASE…] - the single nodes of cases.sh, or these cases, on the provider of each released ABI that keeps only what its pages said
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/abi/literal/cases.sh"

restores_postgres=yes
if [ $# = 0 ]; then
    try_on_each_abi workload application site server
else
    try "$@"
fi
