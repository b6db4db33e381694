#!/bin/sh
# manual.sh - the examples of docs/server/README.md work
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/server/clients/find.sh"
need_gateway
command -v curl >/dev/null || skip "curl is not installed"
command -v ogr2ogr >/dev/null || skip "gdal-bin is not installed"
python3 "$srcdir/tests/end_to_end/server/manual.py"
