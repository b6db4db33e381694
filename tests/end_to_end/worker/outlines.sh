#!/bin/sh
# outlines.sh - a value over a feature or a note is over its outline, and equals GDAL's
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"

python3 -c 'import osgeo, numpy' 2>/dev/null || skip "python3 has no GDAL (apt-get install python3-gdal)"
worker_tests --gdal outlines.py
