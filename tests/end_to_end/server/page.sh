#!/bin/sh
# page.sh - the server's page in Chromium: by keyboard, on a telephone, in the dark, with hostile text (page.py)
. "${srcdir:-.}/tests/env.sh"

for program in python3 chromium chromedriver; do
    command -v $program >/dev/null || skip "$program is not installed (apt-get install python3 chromium chromium-driver)"
done

if [ "$(id -u)" -eq 0 ]; then namespace=-n; else namespace=-Urn; fi
prepare='ip link set lo up && ip address add 192.0.2.1/32 dev lo && exec "$@"'
alone() { MEMORIES_TEST_ALONE=yes unshare $namespace sh -c "$prepare" sh "$@"; }

set -- python3 -B "$srcdir/tests/end_to_end/server/page.py" -v "$@"
if alone true; then alone "$@"; else "$@"; fi
