#!/bin/sh
# python.sh - the Python package of each release keeps its methods and results
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/frozen/env.sh"

replay python "$@"
