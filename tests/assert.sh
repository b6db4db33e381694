# shellcheck shell=sh disable=SC2034,SC3023,SC3028,SC3040,SC3041,SC3044,SC3047 # bash's means are used only where bash runs
# assert.sh - what makes a script a test: a command that fails ends it, assertions, a directory, and the cleaning up
#
# Each test sources this, most by way of env.sh. Tests are written for a POSIX shell and run by bash, which alone can trap a
# failed command: also in a function, a pipeline, a subshell or a $( ), and at `wait $!`. A command that may fail says so:
# `COMMAND || :`. No shell traps within a condition (if, while, until, !, before && or ||); scripts/lint_tests.py refuses the
# assertions that would be lost that way.
#
# For an interactive shell, and for a script that sets may_fail=yes first, a failed command ends nothing.

case $- in *i*) may_fail=yes ;; esac
if [ -z "${may_fail:-}" ]; then
    [ -n "${BASH_VERSION:-}" ] || exec bash "$0" "$@"
    set -eE +B -o posix -o pipefail
    shopt -s xpg_echo
    trap 'command_failed "${PIPESTATUS[*]}" "$BASH_COMMAND"' ERR
    exec 19>&2 # bash ends with the redirections of the function that has failed
fi

# Tests delete the deployments that they find, so they must not see those of the user's team.
unset MEMORIES_STATE MEMORIES_STATE_PASSPHRASE MEMORIES_STATE_LEASE_S

test_dir=$(mktemp -d "${TMPDIR:-/tmp}/memories.XXXXXX")
# A subshell can't end the test, so it leaves its failure here. So may any program.
failures=$test_dir/failures

# ---- Skipping: scripts/skips.awk counts these lines ----

# skip REASON… - nothing of the test can run here
skip() { echo "skipped: $*"; exit 77; }

# skip_part REASON… - the test leaves something out, and continues
skip_part() { echo "skipped in part: $*" >&2; }

# skip_rest REASON… - the test ends here, and has passed so far
skip_rest() { skip_part "$@"; exit 0; }

# ---- Failing ----

# fail TEXT… - fails the test, from wherever it is called
fail() {
    failure="$*$(call_stack)"
    printf '%s\n' "$failure" 2>/dev/null >>"$failures" || printf 'FAILED: %s\n' "$failure" >&2
    [ -n "$test_status" ] || exit 1
    return 1 # the cleaning up goes on
}

# command_failed STATUSES COMMAND - of a pipeline, bash names the last command and has the status of each
command_failed() {
    case $1 in
    *' '*) fail "a pipeline has ended with $1: … | $2" ;;
    *) fail "a command has ended with $1: $2" ;;
    esac
}

call_stack() {
    [ -n "${BASH_VERSION:-}" ] || return 0
    depth=0
    while frame=$(caller $depth); do
        depth=$((depth + 1))
        case $frame in */tests/assert.sh) continue ;; esac
        printf '\n    at %s:%s' "${frame#* * }" "${frame%% *}"
    done
}

# ---- Assertions ----

# expect EXIT_CODE COMMAND…: runs it with its output in $out and $err, and fails the test unless it exits so.
expect() {
    expected=$1
    shift
    code=0
    "$@" >"$test_dir/out" 2>"$test_dir/err" </dev/null || code=$?
    out= err=
    [ ! -s "$test_dir/out" ] || out=$(cat "$test_dir/out")
    [ ! -s "$test_dir/err" ] || err=$(cat "$test_dir/err")
    [ "$code" = "$expected" ] || fail "$* exited with $code, not $expected
--- standard output
$out
--- standard error
$err"
}

# contains TEXT PART: fails the test unless PART stands somewhere in TEXT. An empty PART, which any text has, is a mistake.
contains() {
    [ -n "$2" ] || fail "contains was given an empty part" || return
    case $1 in
    *"$2"*) ;;
    *) fail "not found: $2
--- in
$1" ;;
    esac
}

# equal ACTUAL EXPECTED
equal() {
    [ "$1" = "$2" ] || fail "expected:
$2
--- found:
$1"
}

# different ONE OTHER WHY - neither may be empty: a value that was not found would differ from any other
different() {
    [ -n "$1" ] && [ -n "$2" ] || fail "different was given an empty value: \"$1\" and \"$2\"" || return
    [ "$1" != "$2" ] || fail "$3"
}

# prints_nothing COMMAND… - whether it succeeds, and does so without output. An assertion, or a condition.
prints_nothing() {
    printed=$("$@") || fail "$* has ended with $?"
    [ -z "$printed" ]
}

# strict_grep GREP_ARGUMENT… - grep, whose status says only whether a line matches. An error of grep (a missing file, a bad
# pattern) and an empty pattern, which every line has, fail the test, also within a condition.
strict_grep() {
    for grep_argument; do
        [ -n "$grep_argument" ] || fail "grep was given an empty argument: $*" || return
    done
    grep "$@" || case $? in
    1) return 1 ;;
    *) fail "grep $* has ended with $?" ;;
    esac
}

# finds GREP_ARGUMENT… - grep -q for the end of a pipeline: it reads all, so that no command before it dies of SIGPIPE
finds() { strict_grep "$@" >/dev/null; }

# lacks GREP_ARGUMENT… - the opposite; `! COMMAND | finds …` would also hold if the command failed
lacks() { ! finds "$@"; }

# matching GREP_ARGUMENT… - grep, where it is no failure to find nothing
matching() { strict_grep "$@" || :; }

# wait_until SECONDS COMMAND…: runs it again and again until it succeeds; fails the test when the time is over. The time is
# that of an idle machine, and there to end what hangs: a busy one has five times as much. The pauses grow from
# 0.05 to 1 s: a command that is repeated without rest takes the processor from what it waits for.
wait_until() {
    deadline=$(($(date +%s) + $1 * ${CK_TIMEOUT_MULTIPLIER:-5}))
    shift
    pause_ms=50
    until "$@"; do
        [ "$(date +%s)" -lt "$deadline" ] || fail "still not true: $*"
        sleep "${pause_ms}e-3"
        pause_ms=$((pause_ms < 800 ? pause_ms * 5 / 4 : 1000))
    done
}

# ---- The end ----

# at_exit FUNCTION - it is called when the test ends, the latest first, and may read and raise $test_status
at_exit() { exit_functions="$1 $exit_functions"; }
exit_functions= test_status= keeps_test_dir=

end_test() {
    test_status=$1 last_command=$2
    trap - EXIT
    if [ -z "${may_fail:-}" ]; then
        set +e
        trap - ERR
        exec 2>&19
    fi
    if [ -s "$failures" ]; then
        test_status=1
    elif [ $test_status != 0 ] && [ $test_status != 77 ] && [ -z "${has_told_why:-}" ]; then
        echo "the test has ended with $test_status, in: $last_command" >>"$failures"
    fi
    report_failures
    for exit_function in $exit_functions; do "$exit_function"; done
    report_failures
    [ -n "$keeps_test_dir" ] || rm -rf "$test_dir"
    exit $test_status
}

report_failures() {
    [ -s "$failures" ] || return 0
    uniq "$failures" | sed '1s/^/FAILED: /' >&2
    : >"$failures"
    case $test_status in 0 | 77) test_status=1 ;; esac
}

# A job that is killed at once has not yet dropped the trap.
trap 'case ${BASHPID:-$$} in $$) end_test $? "${BASH_COMMAND:-}" ;; esac' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP
