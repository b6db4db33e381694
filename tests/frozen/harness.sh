#!/bin/sh
# harness.sh - the comparison refuses changed results, and the recordings cover each release's commands and tools
. "${srcdir:-.}/tests/env.sh"

python3 -B "$srcdir/tests/frozen/test_harness.py"
