#!/bin/sh
# server.sh - the Memories Server beside PostgreSQL with pgvector and PostGIS, on the same notes and queries
#
#     cd build && ../bench/server.sh [--notes 1000000] [--help]
#
# It needs python3-numpy. PostgreSQL's programs are taken from PATH, or from $POSTGRES_BIN.
srcdir=${srcdir:-$(dirname "$0")/..}
may_fail=yes
. "$srcdir/tests/env.sh"
PATH=${POSTGRES_BIN:+$POSTGRES_BIN:}$PATH python3 -B "$srcdir/bench/server/compare.py" "$MEMORIES_SERVER_PROGRAM" "$@"
