#!/bin/sh
# durability.sh - what the server has acknowledged survives kill -9, a full disk, and the way through a snapshot
. "${srcdir:-.}/tests/env.sh"

set -- python3 -B "$srcdir/tests/end_to_end/server/durability.py"
if unshare -m true 2>/dev/null; then
    set -- env OWN_MOUNTS=1 unshare -m "$@"
elif unshare -rm true 2>/dev/null; then
    set -- env OWN_MOUNTS=1 unshare -rm "$@"
fi
"$@"
