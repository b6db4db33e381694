#!/bin/sh
# replicas.sh - /v1/changes, and replicas that follow a primary through kills and restores
. "${srcdir:-.}/tests/env.sh"

python3 -B "$srcdir/tests/end_to_end/server/replicas.py"
