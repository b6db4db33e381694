#!/bin/sh
# page.sh - the agent's page in Chromium: by keyboard, on a telephone, in the dark, with hostile text (page.py)
. "${srcdir:-.}/tests/env.sh"

for program in python3 chromium chromedriver; do
    command -v $program >/dev/null || skip "$program is not installed (apt-get install python3 chromium chromium-driver)"
done
# Chromium breaks off its requests when any interface of its network changes, and nodes with namespaces add some: those of
# other tests are kept out here, and what page.py deploys while the browser runs has `isolation: process`.
with_loopback_only env PYTHONPATH="$srcdir/tests/end_to_end/server" python3 -B "$srcdir/tests/end_to_end/agent/page.py" -v "$@"
