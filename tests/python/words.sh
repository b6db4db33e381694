#!/bin/sh
# words.sh - the package for Python has a method for each command, a keyword for each option, and hints that name them
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/python/env.sh"

python3 "$srcdir/tests/python/test_words.py"
