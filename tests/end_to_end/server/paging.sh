#!/bin/sh
# paging.sh - a cursor pages through hits while notes are written
. "${srcdir:-.}/tests/env.sh"
python3 -B "$srcdir/tests/end_to_end/server/paging.py"
