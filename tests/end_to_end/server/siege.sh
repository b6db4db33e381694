#!/bin/sh
# siege.sh - the server answers on, in bounded memory, beside hostile clients; without sanitizers, whose memory would count
. "${srcdir:-.}/tests/env.sh"
command -v haproxy >/dev/null || skip "haproxy is not installed"
command -v wrk >/dev/null || skip "wrk is not installed"
! grep -q __asan_init "$MEMORIES_SERVER_PROGRAM" || MEMORIES_SERVER_PROGRAM=$builddir/server/image/memories-server
python3 -B "$srcdir/tests/end_to_end/server/siege.py"
