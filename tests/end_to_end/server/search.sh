#!/bin/sh
# search.sh - any text is a query, and answers say truly what has found them
. "${srcdir:-.}/tests/env.sh"
python3 "$srcdir/tests/end_to_end/server/search.py"
