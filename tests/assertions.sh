#!/bin/sh
# assertions.sh - tests can fail: each of these scripts must, and must say where; the linter refuses what no shell can trap
. "${srcdir:-.}/tests/assert.sh"

script=$test_dir/tests/example.sh
mkdir "$test_dir/tests"

# runs EXIT_CODE LINE… - a test of these lines, from line 3 on
runs() {
    wanted=$1
    shift
    printf '%s\n' '#!/bin/sh' '. "$srcdir/tests/assert.sh"' "$@" >"$script"
    expect "$wanted" sh "$script"
}

# fails WHAT LINE - with this line, a test fails, says so, and names the line
fails() {
    runs 1 "$2" true
    contains "$err" "FAILED: $1"
    contains "$err" "at $script:3"
}

# ---- A command that fails ----

fails 'a command has ended with 1: cmp -s /dev/null "$0"' 'cmp -s /dev/null "$0"'
fails 'a command has ended with 1: python3' "python3 -c 'assert 1 == 2'"
fails 'a command has ended with 127: no_such_helper' 'no_such_helper'
fails 'a pipeline has ended with 0 1' 'echo one | cmp -s - /dev/null'
fails 'a pipeline has ended with 1 0' 'false | cat'
fails 'a command has ended with 1: false' 'step() { false; true; }; step'
fails 'a command has ended with 1: false' '(false; true)'
fails 'a command has ended with 1: false' '{ false; true; } & wait'
fails 'a command has ended with 1: wait' 'false & wait $!'
fails 'a command has ended with 1: false' 'step() { false; true; }; step 2>/dev/null'
runs 1 false 'echo went on'
equal "$out" ""

# ---- An assertion that fails within $( ) ----

fails 'expected:' 'helper() { echo same; equal 1 2; }; equal "$(helper)" same'
fails 'not found: b' ': "$(echo "$(contains a b)")"'
fails 'still not true: false' 'if [ "$(wait_until 0 false)" = x ]; then :; fi'
fails 'in a pipeline' '{ fail in a pipeline; } | cat || :'
runs 1 ': "$(fail before the skip)"' 'skip nothing'
contains "$err" "FAILED: before the skip"

# ---- An empty output of a command that fails ----

fails 'a command has ended with 2: ls' 'equal "$(ls /nonexistent)" ""'
fails 'a pipeline has ended with 2 0' 'equal "$(ls /nonexistent | matching x)" ""'
fails 'ls /nonexistent has ended with 2' 'prints_nothing ls /nonexistent || :'
fails 'a command has ended with 1' 'prints_nothing echo something'
fails 'a command has ended with 2: ls' 'different "$(ls /nonexistent)" before "it is the same"'
fails 'a pipeline has ended with 2 0' 'ls /nonexistent | lacks x'
fails 'a pipeline has ended with 0 1' 'echo x | lacks x'

# ---- An assertion that would hold whatever has happened ----

fails 'contains was given an empty part' 'contains text "$mistyped"'
fails 'different was given an empty value: "" and "before"' 'different "$(true)" before "it is the same"'
fails 'different was given an empty value: "after" and ""' 'different after "$mistyped" "it is the same"'
for search in lacks finds matching; do
    fails 'grep x /nonexistent has ended with 2' "$search x /nonexistent || :"
    fails 'grep -E ( has ended with 2' "if $search -E '(' </dev/null; then :; fi"
    fails 'grep was given an empty argument' "$search -F \"\$mistyped\" <\"\$0\""
done

# ---- What is no failure ----

runs 0 'false || :' 'if false; then :; fi' 'expect 1 false' 'equal "$(echo a | matching b)" ""' 'prints_nothing true' \
    'seq 200000 | finds -x 1' 'echo a | lacks b' 'different a b why' 'if echo a | finds b; then false; fi'
equal "$out$err" ""
runs 77 'skip not here'
equal "$out$err" "skipped: not here"

# ---- The end ----

runs 3 'exit 3'
contains "$err" "FAILED: the test has ended with 3, in: exit 3"
# All functions are called, whatever fails in them, and the directory goes.
runs 1 'first() { echo "first $test_status"; }; second() { fail late; echo second; }' 'at_exit first; at_exit second' \
    'echo "$test_dir" >&2' false
equal "$out" "second
first 1"
contains "$err" "FAILED: late"
[ ! -e "$(printf '%s\n' "$err" | sed -n 1p)" ] || fail "the test's directory is left"

# ---- What the linter has to find ----

command -v shfmt >/dev/null || skip_rest "the linter: shfmt is not installed"
cat >"$script" <<'END'
#!/bin/sh
! grep -q secret log
cmp a b && cmp b c
equal "$(cd nowhere && ls)" ""
[ -z "$(ls nowhere)" ] || fail "something is left"
memories list | grep -q running
trap 'rm file' EXIT
step() { ! true; echo; }
[ "$(cat key)" != "$before" ] || fail "it is the same"
equal "$(exit 3)" ""
is_gone() { ! memories list | finds one; }
(cmp a b; true) || exit 1
lacks() { true; }
! grep -q secret log || fail "it is in the log"
if grep -q secret log; then fail "it is in the log"; fi
grep -q secret log && fail "it is in the log"
command -v etcd || echo "skipped: etcd is not installed"
command -v etcd || exit 0
! cmp a b || fail "they are equal"
is_up() { test -e a && ! test -e b; }
if cmp a b && cmp b c; then :; fi
test -e a && exit
END
expect 1 python3 -B "$srcdir/scripts/lint_tests.py" "$script"
equal "$(printf '%s\n' "$out" | cut -d : -f 2 | xargs)" "1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18"
