#!/bin/sh
# disk_space.sh - deleted notes give their disk space back
. "${srcdir:-.}/tests/env.sh"

set -- python3 -B "$srcdir/tests/end_to_end/server/disk_space.py"
if unshare -m true 2>/dev/null; then
    set -- env OWN_MOUNTS=1 unshare -m "$@"
elif unshare -rm true 2>/dev/null; then
    set -- env OWN_MOUNTS=1 unshare -rm "$@"
fi
"$@"
