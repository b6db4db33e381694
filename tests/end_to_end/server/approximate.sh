#!/bin/sh
# approximate.sh - an approximate search finds nearly what the exact one finds, and nothing that its filter excludes
. "${srcdir:-.}/tests/env.sh"
python3 "$srcdir/tests/end_to_end/server/approximate.py"
