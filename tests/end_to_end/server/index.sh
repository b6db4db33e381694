#!/bin/sh
# index.sh - a large space answers alike whatever has become of its index's files
. "${srcdir:-.}/tests/env.sh"
python3 "$srcdir/tests/end_to_end/server/index.py"
