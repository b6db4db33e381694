#!/bin/sh
# spaces.sh - the Memories Server with a space for each of many users, under a limit of memory
#
#     cd build && ../bench/spaces.sh [--spaces 20000] [--memory-mib 256] [--data DIRECTORY] [--help]
#
# As root, the limit is that of a cgroup. The full size needs about 10 GB of disk space.
srcdir=${srcdir:-$(dirname "$0")/..}
may_fail=yes
. "$srcdir/tests/env.sh"
PYTHONPATH=$srcdir/tests/end_to_end/server python3 -B "$srcdir/bench/server/spaces.py" "$@"
