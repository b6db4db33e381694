#!/bin/sh
# ogc.sh - OGC API Features, request by request
. "${srcdir:-.}/tests/env.sh"
python3 "$srcdir/tests/end_to_end/server/ogc.py"
