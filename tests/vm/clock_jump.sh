#!/bin/sh
# clock_jump.sh - a site serves, runs its jobs and takes updates after its clock has jumped forward, and back again
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/site.sh"

runs() { stored | wc -l; }
has_run() { [ "$(runs)" -gt "$1" ]; }

# jump SECONDS: from this machine's time to a moment just before the job is due
jump() {
    before=$(runs)
    on_vm "date --set @$((($(date +%s) + $1) / 60 * 60 + 50))"
    wait_until 30 has_run "$before"
    [ "$(runs)" -le $((before + 3)) ] || fail "the job has run for each minute that the clock has skipped"

    change_site "$2"
    expect 0 update
    serves "$2"
    expect 0 memories wait shop --timeout 5m
}

configure "jobs: {tick: {command: python3 shop.py tick, at: '* * * * *'}}"
expect 0 update
begin_visits
jump $((30 * 86400)) ahead
jump 0 corrected
end_visits
equal "$failed_visits" 0
