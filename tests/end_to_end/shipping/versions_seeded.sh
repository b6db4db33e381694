#!/bin/sh
# versions_seeded.sh - versions.sh with random sequences, and with backups that do not tell which releases have run
. "${srcdir:-.}/tests/env.sh"
command -v python3 >/dev/null || skip "there is no python3"

cd "$test_dir"
python3 -B "$srcdir/tests/end_to_end/shipping/versions.py" 1 2 3 4 \
    untold,update,restore0,rollback0,broken,untold,from1,restore1
