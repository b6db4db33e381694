#!/bin/sh
# live_mistakes.sh [WORD] - check --live finds each mistake of live_mistakes.txt, or those whose names have the word
. "$srcdir/tests/env.sh"
for program in curl /usr/bin/python3; do command -v $program >/dev/null || skip "$program is not installed"; done
export MEMORIES_TEMPLATE_DIR="$srcdir/sdk/templates" TMPDIR="$test_dir"
cd "$test_dir"
memories-plugin new topology planted --language python >/dev/null
python3 "$srcdir/tests/kit/live_mistakes.py" "$srcdir/tests/kit/live_mistakes.txt" topology-planted/topology-planted.exec "${1:-}"
