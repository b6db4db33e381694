#!/bin/sh
# openapi.sh - /openapi.json is valid, and the server answers its examples as it says
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/server/clients/find.sh"
need_gateway
need_npm_packages
python3 "$srcdir/tests/end_to_end/server/openapi.py"
