#!/bin/sh
# place.sh - in Chromium, a click on the page's map shows features, a series, a picture and evidence (place.py)
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"

for program in python3 chromium chromedriver; do
    command -v $program >/dev/null || skip "$program is not installed (apt-get install python3 chromium chromium-driver)"
done
python3 -c 'import osgeo, numpy' 2>/dev/null || skip "python3 has no GDAL (apt-get install python3-gdal)"
worker_tests --gdal place.py "$@"
