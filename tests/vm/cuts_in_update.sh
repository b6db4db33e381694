#!/bin/sh
# cuts_in_update.sh - after a power cut in an update the site returns by itself, with each acknowledged write
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/site.sh"
. "$srcdir/tests/vm/cuts.sh"

cut_update() {
    change_site "version$cut_round"
    cut_during update
    await_writes 1

    [ "$cut_code" = 0 ] || expect 0 update
    wait_until 60 serves "version$cut_round"
    equal "$(visit /built)" "version$cut_round"
    expect 0 memories wait shop --timeout 5m
}

begin_writes store
each_cut cut_update
end_writes
stored | prints_nothing lost_writes
