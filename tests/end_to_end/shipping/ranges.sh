#!/bin/sh
# ranges.sh - the updater's readers of versions and of projects' files, its choice of tools, and its mask for secrets
. "${srcdir:-.}/tests/env.sh"
cd "$test_dir"
export srcdir
PYTHONPATH=$srcdir/node python3 -B "$srcdir/tests/end_to_end/shipping/test_ranges.py"
PYTHONPATH=$srcdir/node python3 -B "$srcdir/tests/end_to_end/shipping/test_tools.py"
