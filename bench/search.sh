#!/bin/sh
# search.sh - the Memories Server's search beside hnswlib, SQLite's FTS5 and pgvector, and against its goals
#
#     cd build && ../bench/search.sh [--notes 1000000] [--cache DIRECTORY] [--help]
#
# It needs python3-numpy and python3-hnswlib; with libopenblas0 its preparations are many times as fast.
# PostgreSQL's programs are taken from PATH, or from $POSTGRES_BIN.
srcdir=${srcdir:-$(dirname "$0")/..}
may_fail=yes
. "$srcdir/tests/env.sh"
PATH=${POSTGRES_BIN:+$POSTGRES_BIN:}$PATH python3 -B "$srcdir/bench/server/search.py" "$MEMORIES_SERVER_PROGRAM" "$@"
