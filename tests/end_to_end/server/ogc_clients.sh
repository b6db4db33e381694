#!/bin/sh
# ogc_clients.sh - GDAL and OWSLib read all notes
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/server/clients/find.sh"
need_gateway
command -v ogr2ogr >/dev/null || skip "gdal-bin is not installed"
[ -d /usr/lib/python3/dist-packages/owslib ] || skip "python3-owslib is not installed"
python3 "$srcdir/tests/end_to_end/server/ogc_clients.py"
