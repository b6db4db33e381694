#!/bin/sh
# web.sh - what the agent serves with --listen, and to whom; promtool accepts its /metrics (web.py)
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/server/clients/find.sh"

command -v python3 >/dev/null || skip "python3 is not installed"
export srcdir
PATH=$MEMORIES_CLIENTS_DIR:$PATH PYTHONPATH=$srcdir/tests/end_to_end/server \
    python3 -B "$srcdir/tests/end_to_end/agent/web.py" -v "$@"
