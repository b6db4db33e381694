#!/bin/sh
# manual.sh - the manual's index is whole, its links resolve, and it has the field's words and real messages (manual.py)
. "${srcdir:-.}/tests/env.sh"
command -v python3 >/dev/null || skip "python3 is not installed"

python3 "$srcdir/tests/manual.py"
