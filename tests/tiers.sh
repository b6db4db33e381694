#!/bin/sh
# tiers.sh - scripts/tiers.py gives each test one tier and one part; run-tests.sh records durations, and refuses wrong options
# before it does anything
. "${srcdir:-.}/tests/assert.sh"
command -v python3 >/dev/null || skip "python3 is not installed"
cd "$test_dir" || exit 1

printf '%s\n' '# a comment' 'ci unit/slow' 'quick unit/* a.sh' '' 'all b.sh' 'room b.sh c.*' >tiers
printf '%s\n' '# seconds' '90 - b.sh' '50 45 unit/slow' '40 3 c.sh' '7 7 removed.sh' >durations
printf '%s\n' 'plain a.sh' 'system b.sh' 'plain c.sh' 'sanitized unit/fast' 'sanitized unit/slow' >lists
tiers() { python3 -B "$srcdir/scripts/tiers.py" tiers durations "$@" <lists; }

equal "$(tiers)" "all system,room b.sh
ci sanitized unit/slow
ci plain,room c.sh
quick plain a.sh
quick sanitized unit/fast"
equal "$(tiers 1/2 | cut -d ' ' -f 3 | xargs)" "b.sh a.sh"
equal "$(tiers 2/2 | cut -d ' ' -f 3 | xargs)" "unit/slow c.sh unit/fast"
equal "$(for part in 1 2 3 4 5 6 7; do tiers $part/7; done | sort)" "$(tiers | sort)"

# The tests on virtual machines are dealt out apart.
cp tiers other_tiers
sed -i '1a vm a.sh c.sh' tiers
equal "$(tiers 1/2 | cut -d ' ' -f 1,3 | xargs)" "all b.sh vm c.sh"
equal "$(tiers 2/2 | matching ^vm)" "vm plain a.sh"
mv other_tiers tiers

# A run's passed tests get new durations, others keep theirs, and those that no list has lose them.
mkdir -p checkout/tests checkout/build
cp -R "$srcdir/run-tests.sh" "$srcdir/scripts" checkout
chmod -R u+w checkout
cp durations checkout/tests/durations.txt
record() { MEMORIES_BUILD_DIR=$test_dir/checkout/build checkout/run-tests.sh --record; }
expect 1 record
contains "$err" "run a tier first"
cp lists checkout/build/lists.txt
printf '%s\n' 'FAIL 900.0 1.0 plain,room c.sh /a build' 'SKIP 0.1 0.0 system b.sh /a build' >checkout/build/results.txt
expect 1 record
contains "$err" "no test has passed"
cmp durations checkout/tests/durations.txt
printf 'PASS %s /a build\n' '20.2 9.7 sanitized unit/slow' '3.0 2.0 plain unit/slow' '0.1 0.0 plain a.sh' >>checkout/build/results.txt
expect 0 record
equal "$(grep -v '^#' checkout/tests/durations.txt)" "1 0 a.sh
90 - b.sh
40 3 c.sh
21 10 unit/slow"

echo '40 c.sh' >checkout/tests/durations.txt
expect 1 record
contains "$err" '"40 c.sh" is not WALL_S PROCESSOR_S TEST'

echo 'all renamed.sh' >>tiers
expect 1 tiers
equal "$err" "tiers: renamed.sh matches no test"
echo 'never a.sh' >tiers
expect 1 tiers
contains "$err" '"never" is not a tier'

export MEMORIES_BUILD_DIR="$test_dir/build"
for options in '--all --part 3/2' '--all --part 0/2' '--all --part' '--part 1/2' '--ci --all' '--vm --part 3/2' '--ci --record' --nonsense; do
    # shellcheck disable=SC2086 # words
    expect 1 "$srcdir/run-tests.sh" $options
    contains "$err" "usage: ./run-tests.sh"
done
[ ! -e build ] || fail "it has begun to build"
