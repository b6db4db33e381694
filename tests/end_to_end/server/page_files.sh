#!/bin/sh
# page_files.sh - how the files of the server's page are served (page_files.py)
. "${srcdir:-.}/tests/env.sh"

command -v python3 >/dev/null || skip "python3 is not installed"
python3 -B "$srcdir/tests/end_to_end/server/page_files.py"
