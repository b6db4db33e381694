#!/bin/sh
# notes.sh - notes as a client stores, lists, finds, imports and exports them
. "${srcdir:-.}/tests/env.sh"

python3 -B "$srcdir/tests/end_to_end/server/notes.py" -v
