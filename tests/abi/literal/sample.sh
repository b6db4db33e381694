#!/bin/sh
# sample.sh - each topology, and each released ABI, has nodes that work on a provider that keeps only what its pages said
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/abi/literal/cases.sh"

try 1.0:workload 1.0:postgres 1.1:existing 1.1:application 1.2:consensus 1.2:site 1.3:swarmed
