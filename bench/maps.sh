#!/bin/sh
# maps.sh - what the worker needs for vector sources of many features
#
#     cd build && ../bench/maps.sh [COUNT…]
srcdir=${srcdir:-$(dirname "$0")/..}
may_fail=yes
. "$srcdir/tests/env.sh"
python3 -B "$srcdir/bench/maps.py" "$MEMORIES_WORKER_PROGRAM" "$@"
