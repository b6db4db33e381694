#!/bin/sh
# sources.sh - the maps and models of each release keep their answers
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/frozen/env.sh"

[ "$MEMORIES_HAVE_GDAL" = yes ] || skip "the worker was built without GDAL"
replay sources "$@"
