#!/bin/sh
# recall.sh - how much of the evidence for LoCoMo's questions is among the first ten hits
. "${srcdir:-.}/tests/env.sh"
[ -n "$(shared_directory server/locomo)" ] || skip "LoCoMo's conversations are not here: set MEMORIES_SHARED_DIR"
python3 "$srcdir/tests/end_to_end/server/recall.py"
