#!/bin/sh
# budget.sh - the server keeps within its memory, with many spaces and with large searches
. "${srcdir:-.}/tests/env.sh"
python3 -B "$srcdir/tests/end_to_end/server/budget.py"
