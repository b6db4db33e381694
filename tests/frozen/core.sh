#!/bin/sh
# core.sh - the cheap scenarios of each release, on new deployments; needs no build of a release
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/frozen/env.sh"

for scenario in commands application server; do replay $scenario --mode new; done
