#!/bin/sh
# window.sh - the worker's value of a box beside GDAL's library with NumPy, on the same files and range server
#
#     cd build && ../bench/window.sh [--rounds 5]
srcdir=${srcdir:-$(dirname "$0")/..}
may_fail=yes
. "$srcdir/tests/env.sh"
[ "${MEMORIES_HAVE_GDAL:-yes}" = yes ] && command -v gdal_translate >/dev/null || {
    echo "not measured: this needs GDAL (apt-get install libgdal-dev gdal-bin)"
    exit 0
}
python3 -B "$srcdir/bench/window.py" "$MEMORIES_WORKER_PROGRAM" "$@"
