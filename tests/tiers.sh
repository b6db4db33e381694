#!/bin/sh
# tiers.sh - scripts/tiers.py gives each test one tier and one part; run-tests.sh refuses wrong options before it does anything
. "${srcdir:-.}/tests/assert.sh"
command -v python3 >/dev/null || skip "python3 is not installed"
cd "$test_dir" || exit 1

printf '%s\n' '# a comment' 'ci unit/slow' 'quick unit/* a.sh' '' 'all b.sh' >tiers
printf '%s\n' '# seconds' '90 b.sh' '50 unit/slow' '40 c.sh' >durations
printf '%s\n' 'plain a.sh' 'system b.sh' 'plain c.sh' 'sanitized unit/fast' 'sanitized unit/slow' >lists
tiers() { python3 -B "$srcdir/scripts/tiers.py" tiers durations "$@" <lists; }

equal "$(tiers)" "all system b.sh
ci sanitized unit/slow
ci plain c.sh
quick plain a.sh
quick sanitized unit/fast"
equal "$(tiers 1/2 | cut -d ' ' -f 3 | xargs)" "b.sh a.sh"
equal "$(tiers 2/2 | cut -d ' ' -f 3 | xargs)" "unit/slow c.sh unit/fast"
equal "$(for part in 1 2 3 4 5 6 7; do tiers $part/7; done | sort)" "$(tiers | sort)"

echo 'all renamed.sh' >>tiers
expect 1 tiers
equal "$err" "tiers: renamed.sh matches no test"
echo 'never a.sh' >tiers
expect 1 tiers
contains "$err" '"never" is not a tier'

export MEMORIES_BUILD_DIR="$test_dir/build"
for options in '--all --part 3/2' '--all --part 0/2' '--all --part' '--part 1/2' '--ci --all' --nonsense; do
    # shellcheck disable=SC2086 # words
    expect 1 "$srcdir/run-tests.sh" $options
    contains "$err" "usage: ./run-tests.sh"
done
[ ! -e build ] || fail "it has begun to build"
