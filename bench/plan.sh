#!/bin/sh
# plan.sh - the plan for 1,000 nodes: milliseconds, and growth from 100 nodes (1 is linear)
#
#     cd build && ../bench/plan.sh
srcdir=${srcdir:-$(dirname "$0")/..}
may_fail=yes
. "$srcdir/tests/env.sh"
make -s -C "$builddir" bench/plan
"$builddir/bench/plan"
