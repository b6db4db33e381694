#!/bin/sh
# look.sh - the MCP tool `look`
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"
. "$srcdir/tests/end_to_end/server/clients/find.sh"
worker_tests --gdal look.py
