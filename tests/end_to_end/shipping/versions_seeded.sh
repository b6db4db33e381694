#!/bin/sh
# versions_seeded.sh - versions.sh with random sequences, and with backups that do not tell which releases have run
exec "${srcdir:-.}/tests/end_to_end/shipping/versions.sh" 1 2 3 4 \
    untold,update,restore0,rollback0,broken,untold,from1,restore1
