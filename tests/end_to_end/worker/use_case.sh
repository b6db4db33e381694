#!/bin/sh
# use_case.sh - deploys examples/fields.yaml with a catalogue on loopback, and runs docs/server/use-case.md (use_case.py)
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/sources.sh"
command -v jq >/dev/null || skip "jq is not installed (apt-get install jq)"

cloud_alone
python3 -c 'import osgeo, numpy' 2>/dev/null || skip "python3 has no GDAL (apt-get install python3-gdal)"
cd "$test_dir" || exit 1
serve_outside fields.py
mkdir fields
cp "$srcdir/examples/fields/parcels.geojson" fields
sed "/ url: /s|https://.*|$served|; /assets_from: /s|https://[^\"]*|$served/files/|" "$srcdir/examples/fields.yaml" >fields.yaml
lacks https: fields.yaml || fail "the example names a further address"

expect 0 memories deploy fields.yaml --name fields --set isolation=process
connect fields
python3 -B "$srcdir/tests/end_to_end/worker/use_case.py" || fail "the page's commands print something else"
