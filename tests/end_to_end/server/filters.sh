#!/bin/sh
# filters.sh - "or", "not" and ranges mean the same on each route; pages of hits; deletions that are asked beforehand
. "${srcdir:-.}/tests/env.sh"
python3 "$srcdir/tests/end_to_end/server/filters.py"
python3 "$srcdir/tests/end_to_end/server/unknowns.py"
