#!/bin/sh
# program.sh - the server's files of tokens, its options and its snapshots
. "${srcdir:-.}/tests/env.sh"
python3 -B "$srcdir/tests/end_to_end/server/program.py"
