#!/bin/sh
# run-tests.sh - installs what is missing, lints, builds memories twice (plain; with AddressSanitizer and UBSan), runs the tests
#
#     --all     also the system tests: Docker Engines, booted machines, the vendors' clients, the walks of the clouds
#     --quick   without the build with sanitizers: its tests run in the plain one
#
# Each test runs once, in the build that its list names (tests/tests.mk). What failed is run once more in the end, alone. What
# passes then counts as passed and is named as unsteady: whether the test or the product is at fault has to be found out.
#
# For Debian 12, as root (everything) or as a user with sudo (what needs root is skipped, and says so).
. "$(dirname "$0")/scripts/common.sh"
# docker.io brings the engine of the swarmed topology; its tests run daemons of their own.
test_packages='check g++ python3 curl docker.io etcd-client iptables uidmap clang abigail-tools doxygen openssl xz-utils systemd-container
    chromium chromium-driver chromium-headless-shell golang-go jq python3-yaml wrk postgresql redis-server gdal-bin python3-owslib
    python3-gdal python3-numpy rclone'
lint_packages='clang-format shellcheck shfmt flake8 mypy'

plain=$build/test sanitized=$build/asan system=
for option; do
    case $option in
    --all) system=$plain ;;
    --quick) sanitized=$plain ;;
    *) fail "usage: ./run-tests.sh [--all] [--quick]" ;;
    esac
done

# shellcheck disable=SC2086 # lists of words on purpose
install_packages $build_packages $run_packages $test_packages $lint_packages
"$root/scripts/install-clients.sh" "$build/clients"

began=$(date +%s)
results=$build/results.txt # as scripts/pool.py writes it

# progress TEXT - says it with the time so far; the processor time is that of the programs that have ended
progress() {
    ticks=$(sed 's/.*) //' /proc/$$/stat | awk '{ print $14 + $15 }')
    say "$1 after $(($(date +%s) - began)) s (processor time: $((ticks / $(getconf CLK_TCK))) s)"
}

# The plain build is optimized as a user's is, which some warnings need. Without optimization the other one compiles in half
# the time, and no access is removed before a sanitizer sees it. Line numbers are all that tests need of debugging information.
configure_both() {
    configure_in "$plain" --enable-werror --prefix="$plain/install" CFLAGS='-O2 -g1'
    [ "$sanitized" = "$plain" ] ||
        configure_in "$sanitized" --enable-werror --enable-sanitizers=trap --prefix="$sanitized/install" CFLAGS='-O0 -g1'
}

# make_in DIRECTORY TARGET - shows warnings and errors only
make_in() { run make -s -C "$1" -j "$jobs" V=1 LIBTOOLFLAGS=--silent "$2"; }

build_both() {
    make_in "$plain" for-plain-tests
    run make -s -C "$plain" install >"$plain/install.log" 2>&1 || { cat "$plain/install.log"; fail "make install failed"; }
    progress "The plain build is there"
    make_in "$sanitized" for-sanitized-tests
    # Simulators start by the hundred, and Python may have been told not to keep what it compiles.
    /usr/bin/python3 -m compileall -q "$build/source/tests"
    find "$plain/tests" "$sanitized/tests" -name '*.trs' -delete
}

# queue - prints the tests to run, each with its list and build, longest first; those that tests/durations.txt
# lacks by their kind
queue() {
    { cat "$plain/tests/lists.txt" && echo "plain tests/installcheck"; } |
        plain=$plain sanitized=$sanitized system=$system awk '
            NR == FNR { seconds[$2] = $1; next }
            ENVIRON[$1] != "" { print ($2 in seconds ? seconds[$2] : $1 == "system" ? 1000 : /\.sh$/ ? 10 : 0), $1, $2, ENVIRON[$1] }
        ' "$root/tests/durations.txt" - | sort -s -k 1,1nr | cut -d ' ' -f 2-
}

pool() { /usr/bin/python3 "$root/scripts/pool.py" "$@"; }

# ended PATTERN FILE - prints the tests, each with its list and build, whose result in this file matches
ended() { grep -E "^($1) " "$2" | cut -d ' ' -f 4-; }

show_failures() {
    "$root/scripts/failed_tests.sh" "$@" "$plain"
    [ "$sanitized" = "$plain" ] || "$root/scripts/failed_tests.sh" "$@" "$sanitized"
}

show_skips() {
    ended 'PASS|SKIP' "$results" | while read -r _ name directory; do
        grep -a -E '^(SKIP|skipped):' "$directory/${name%.sh}.log" | sort -u | sed "s,^,$name: ,"
    done
}

show_costliest() {
    printf '%9s %9s\n' wall processor
    for column in 2 3; do sort -k "$column,${column}nr" "$results" | sed -n 1,15p; done | sort -u | sort -k 3,3nr |
        awk '{ printf "%7.0f s %7.0f s  %s\n", $2, $3, $5 }'
}

# try_again - runs each test that failed alone, unless so many failed that it is no matter of chance
try_again() {
    show_failures --brief >"$build/first.log"
    [ "$failed" -le 8 ] || return 0
    say "Once more, alone"
    ended 'FAIL|ERROR' "$results" | pool --alone "$build/again.txt"
    unsteady=$(ended PASS "$build/again.txt" | cut -d ' ' -f 2)
    for name in $unsteady; do passed=$((passed + 1)) failed=$((failed - 1)); done
}

say "Linters and type checkers; configure meanwhile"
# configure uses one processor: the linters have the other one.
mkdir -p "$build"
"$root/scripts/lint.sh" >"$build/lint.log" 2>&1 &
linting=$!
trap '[ -z "$linting" ] || kill "$linting"' EXIT
trap 'exit 130' INT TERM
copy_sources
configure_both
lint_failed=
wait "$linting" || lint_failed=yes
linting=
cat "$build/lint.log"
progress "Linted and configured"

build_both
progress "All is built"

queue >"$build/queue.txt"
# AddressSanitizer records the stack of each malloc and free. Two frames cost less, and it finds the same errors. What fails is run
# once more with its default, so that the report has whole stacks.
(
    export ASAN_OPTIONS="malloc_context_size=2${ASAN_OPTIONS:+:$ASAN_OPTIONS}"
    pool "$results" <"$build/queue.txt"
)
show_skips
show_failures
progress "Tested"
echo "The costliest tests; all are in $results"
show_costliest

passed=$(ended PASS "$results" | wc -l)
failed=$(ended 'FAIL|ERROR' "$results" | wc -l)
skipped=$(ended SKIP "$results" | wc -l)
unsteady=
[ "$failed" -eq 0 ] || try_again

say "Result"
# Once more, in short: whoever sees only the end of this sees why.
if [ -n "$unsteady" ]; then cat "$build/first.log"; else show_failures --brief; fi
if [ -n "$lint_failed" ]; then
    echo "scripts/lint.sh found something: see above"
    failed=$((failed + 1))
else
    passed=$((passed + 1))
fi
for name in $unsteady; do
    echo "unsteady: $name failed, and passed when it was run again alone. Why it failed: above, and $build/first.log"
done
if [ -z "$system" ]; then
    echo "Left out, and run by ./run-tests.sh --all: $(grep -c '^system ' "$plain/tests/lists.txt") system tests"
    sed -n 's,^system tests/\(end_to_end/\)\?,,p' "$plain/tests/lists.txt" | sort | paste -s -d ' ' | fold -s -w 116 | sed 's/^/    /'
fi
echo "$passed passed, $failed failed, $skipped skipped"
[ "$failed" -eq 0 ]
