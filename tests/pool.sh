#!/bin/sh
# pool.sh - scripts/pool.py runs each test once, side by side or alone, and tells how it ended and what it took
. "${srcdir:-.}/tests/env.sh"
command -v python3 >/dev/null || skip "python3 is not installed"

build="$test_dir/a build"
mkdir -p "$build/tests"
cat >"$build/tests/run" <<'END'
#!/bin/sh
cd "$(dirname "$0")" || exit 99
echo "$1" | tee -a begun
case $1 in
*/absent.sh) exit 77 ;;
*/data.sh) echo "$MEMORIES_SHARED_DIR ${JSON_SCHEMA_TEST_SUITE-none}" ;;
*/bad.sh) exit 1 ;;
*/killed) kill -KILL $$ ;;
*/first.sh) read -r _ <meeting ;;
*/second.sh) echo >meeting ;;
*/held*) until grep -q passing begun; do sleep 0.05; done ;;
*/daemon.sh) (python3 -c 'import time
while time.process_time() < 0.3: pass' &) | cat ;;
*/hanging.sh) trap 'echo cleaned up; exit 0' TERM && sleep 1000 ;;
*/endless.sh) trap 'echo cleaned up; exit 1' TERM && touch trapped && while :; do sleep 0.05; done ;;
esac
END
chmod +x "$build/tests/run"
mkfifo "$build/tests/meeting"

list=plain
queue() { for name; do echo "$list tests/$name $build"; done >"$test_dir/queue"; }
pool() { timeout 100 python3 "$srcdir/scripts/pool.py" "$@" "$test_dir/results" <"$test_dir/queue"; }
results() { cut -d ' ' -f 1,5 "$test_dir/results" | paste -s -d ' '; }

queue kind/good.sh absent.sh bad.sh killed daemon.sh
expect 0 pool --alone
equal "$(results)" "PASS tests/kind/good.sh SKIP tests/absent.sh FAIL tests/bad.sh FAIL tests/killed PASS tests/daemon.sh"
equal "$(cat "$build/tests/begun")" "$(cut -d ' ' -f 2 "$test_dir/queue")"
# What a process uses whose parent has ended is the test's, too.
equal "$(awk '$5 == "tests/daemon.sh" { print ($3 >= 0.3) }' "$test_dir/results")" 1
expect 0 sh "$srcdir/scripts/failed_tests.sh" "$build"
contains "$out" "FAIL tests/bad.sh (exit status: 1)"
contains "$out" "FAIL tests/killed (exit status: 137)"

# A test that hangs in a command may clean up, and has failed however it ends.
queue hanging.sh
(export MEMORIES_TEST_LIMIT_S=5 && expect 0 pool)
equal "$(results)" "FAIL tests/hanging.sh"
contains "$(cat "$build/tests/hanging.log")" "it has not ended within 5 s"
contains "$(cat "$build/tests/hanging.log")" "cleaned up"

# Neither of these ends without the other.
queue first.sh second.sh
expect 0 pool
equal "$(grep -c '^PASS ' "$test_dir/results")" 2

# Only a newcomer's test does not see the data from others.
export MEMORIES_SHARED_DIR=/data JSON_SCHEMA_TEST_SUITE=/suite
printf '%s\n' "plain,newcomer tests/first/data.sh $build" "plain tests/second/data.sh $build" >"$test_dir/queue"
expect 0 pool --alone
finds -x '/nonexistent none' "$build/tests/first/data.log"
finds -x '/data /suite' "$build/tests/second/data.log"

# With no others left, more system tests run: the first ones wait for the last.
list=system
# shellcheck disable=SC2046 # words
queue $(seq -f held%g 0 "$(nproc)") passing.sh
expect 0 pool

# chosen NAMES: which tests of this queue run on one processor, in the order of their beginning: at first, once it is idle, and
# after the first one has ended. Capitals are system tests; x, y, z and their capitals need room.
chosen() {
    PYTHONPATH="$srcdir/scripts" python3 -B -c 'import pool, sys
def traits(name):
    return ("system" if name.isupper() else "plain") + (",room" if name in "xyzXYZ" else "")
queue, running = [pool.Test(traits(name), name, "") for name in sys.argv[1]], []
def fill(is_idle):
    while test := pool.choose(queue, running, 1, is_idle):
        queue.remove(test)
        running.append(test)
    return "".join(test.name for test in running)
at_first, when_idle = fill(False), fill(True)
del running[0]
print(at_first, when_idle, fill(False))' "$1"
}

# Idle processors get the shortest tests, and these take no places from the long ones.
equal "$(chosen abcdefgh)" "ab abhgf bhgfc"
# System tests fill no gaps, and get a further place when they are all that is left.
equal "$(chosen ABCDEfg)" "AB ABgfC BgfCD"
# A test that needs room has a processor to itself. Only while that is idle, two short tests join it, and no system test.
equal "$(chosen AbXcdeyF)" "X Xed edy"
# When no short ones are left, the longest joins it.
equal "$(chosen AXB)" "X XA AB"
equal "$(chosen XYZ)" "X XY Y"

queue endless.sh never.sh
python3 "$srcdir/scripts/pool.py" --alone "$test_dir/results" <"$test_dir/queue" &
wait_until 20 test -e "$build/tests/trapped"
kill $!
expect 143 wait $!
contains "$(cat "$build/tests/endless.log")" "cleaned up"
[ ! -e "$build/tests/never.log" ] || fail "a test began after the pool was told to end"
