#!/bin/sh
# simulator.sh - the simulator answers as Azure's documentation says, by plain HTTP
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"

start_azure
expect 0 python3 "$srcdir/tests/simulators/azure/check.py" "$cloud_url"
echo "$out"
equal "$(cat "$test_dir/azure.log")" ""
[ -n "$(shared_directory azure)" ] || skip_part "Microsoft's descriptions of its APIs (shared/specs/azure) are not here"
