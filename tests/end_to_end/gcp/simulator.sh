#!/bin/sh
# simulator.sh - the simulator answers as Google Cloud's documentation says, by plain HTTP
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"

start_gcp
expect 0 python3 "$srcdir/tests/simulators/gcp/check.py" "$cloud_url"
echo "$out"
equal "$(cat "$test_dir/gcp.log")" ""
[ -n "$(shared_directory gcp)" ] || skip_part "Google's descriptions of its APIs (shared/specs/gcp) are not here"
