#!/bin/sh
# matching.sh - identifiers, phrases, prefixes, typos and age in full-text search
. "${srcdir:-.}/tests/env.sh"
python3 "$srcdir/tests/end_to_end/server/matching.py"
