#!/bin/sh
# page.sh - the server's page in Chromium: by keyboard, on a telephone, in the dark, with hostile text (page.py)
. "${srcdir:-.}/tests/env.sh"

for program in python3 chromium chromedriver; do
    command -v $program >/dev/null || skip "$program is not installed (apt-get install python3 chromium chromium-driver)"
done

with_loopback_only python3 -B "$srcdir/tests/end_to_end/server/page.py" -v "$@"
