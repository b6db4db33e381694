#!/bin/sh
# gateway.sh - what a node's gateway costs: beside a bare HAProxy with the same file, and one that reuses its connections
#
#     cd build && ../bench/gateway.sh [SECONDS OF EACH RUN]
#
# It prints requests a second, and the processor time of the proxy for each request. It needs wrk.
srcdir=${srcdir:-$(dirname "$0")/..}
may_fail=yes
. "$srcdir/tests/env.sh"
PATH=$PATH:/usr/sbin:/sbin
for program in haproxy wrk; do command -v $program >/dev/null || skip "$program is not installed"; done
TMPDIR=$test_dir python3 -B "$srcdir/bench/gateway.py" "$MEMORIES_SERVER_PROGRAM" "${1:-5}"
