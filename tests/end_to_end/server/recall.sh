#!/bin/sh
# recall.sh - how much of the evidence for LoCoMo's questions is among the first ten hits
. "${srcdir:-.}/tests/env.sh"
for shared in "${MEMORIES_SHARED_DIR:-}" "$srcdir/../shared" "$srcdir/../../shared" "$srcdir/../../../shared"; do
    [ -d "$shared/specs/server/locomo" ] && break
done
[ -d "$shared/specs/server/locomo" ] || skip "LoCoMo's conversations are not here: set MEMORIES_SHARED_DIR"
MEMORIES_SHARED_DIR=$shared python3 "$srcdir/tests/end_to_end/server/recall.py"
