# worker.sh - runs the tests in a Python file of tests/end_to_end/worker
# shellcheck shell=sh disable=SC2154 # srcdir and the functions are those of tests/env.sh
. "${srcdir:-.}/tests/env.sh"

# Recorded answers name real hosts.
export AWS_EC2_METADATA_DISABLED=true NO_GCE_CHECK=true MEMORIES_ADDRESS_URL=

# worker_tests [--gdal] FILE [ARGUMENT…] - with --gdal they are skipped if the worker has none
worker_tests() {
    if [ "$1" = --gdal ]; then
        shift
        [ "${MEMORIES_HAVE_GDAL:-yes}" = yes ] || skip "the worker is built without GDAL (apt-get install libgdal-dev)"
    fi
    file=$srcdir/tests/end_to_end/worker/${1##*/}
    shift
    {
        code=0
        TMPDIR=$test_dir with_loopback_only python3 -B "$file" -v "$@" 2>&1 || code=$?
        echo $code >"$test_dir/worker-code"
    } | tee "$test_dir/worker-tests"
    code=$(cat "$test_dir/worker-code")
    # Python 3.12 ends with 5 if no case has run.
    if [ $code = 0 ] || [ $code = 5 ]; then
        reason=$(sed -n 's/.*skipped ["'\'']\(.*\)["'\'']$/\1/p' "$test_dir/worker-tests" | sed -n 1p)
        [ -z "$reason" ] || grep -qE '(^|\.\.\. )ok$' "$test_dir/worker-tests" || skip "$reason"
    fi
    [ $code != 77 ] || exit 77
    [ $code = 0 ] || fail "${file##*/} has ended with $code"
}
