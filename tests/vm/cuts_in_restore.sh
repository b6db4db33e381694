#!/bin/sh
# cuts_in_restore.sh - after a power cut in a restore the site returns by itself, with all of the backup or all of its previous data
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/site.sh"
. "$srcdir/tests/vm/cuts.sh"

restore() { memories restore shop shop.backup --yes --timeout 10m; }

cut_restore() {
    store 2
    cut_during restore
    wait_until 60 stored
    data=$(stored | xargs)
    [ "$cut_code" = 0 ] || [ "$data" = 1 ] || equal "$data" '1 2'

    [ "$cut_code" = 0 ] || expect 0 restore
    equal "$(stored)" 1
    expect 0 memories wait shop --timeout 5m
}

store 1
expect 0 memories backup shop shop.backup
each_cut cut_restore
