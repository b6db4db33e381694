#!/bin/sh
# all_spaces.sh - one export and one import take the notes of all spaces, and an export says when it lacks some
. "${srcdir:-.}/tests/env.sh"
python3 "$srcdir/tests/end_to_end/server/all_spaces.py"
