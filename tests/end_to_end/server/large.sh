#!/bin/sh
# large.sh - what only a large store has: approximate search, and a check after the start
. "${srcdir:-.}/tests/env.sh"
python3 "$srcdir/tests/end_to_end/server/large.py" "$@"
