#!/bin/sh
# transfer_formats.sh - memories-transfer keeps all of a workload's files and of the notes, and refuses damaged data
. "${srcdir:-.}/tests/env.sh"
PYTHONPATH=$srcdir/tests/end_to_end/server python3 "$srcdir/tests/end_to_end/backup/transfer_formats.py"
