#!/bin/sh
# imports.sh - an import tells what it replaces, also beforehand, and names the option that it lacks
. "${srcdir:-.}/tests/env.sh"
python3 "$srcdir/tests/end_to_end/server/imports.py"
