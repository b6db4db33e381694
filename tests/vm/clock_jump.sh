#!/bin/sh
# clock_jump.sh - a site serves and runs its jobs while its clock jumps forward and back; an update names a wrong clock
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
}

configure "jobs: {tick: {command: python3 shop.py tick, at: '* * * * *'}}"
expect 0 update
begin_visits

echo "to a node that is a month ahead, the operator's certificate has expired"
jump $((30 * 86400))
change_site second
expect 1 memories update shop shop.yaml --timeout 30s
contains "$err" "s ahead of this machine's"
serves first

jump 0
expect 0 update
serves second
expect 0 memories wait shop --timeout 5m
end_visits
equal "$failed_visits" 0
