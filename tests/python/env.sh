# shellcheck shell=sh disable=SC2154 # srcdir, builddir: of tests/env.sh
# tests/python/env.sh - for tests of the package for Python, which use it as it lies in sdk/python; sourced after tests/env.sh

python3 -c 'import sys; sys.exit(sys.version_info < (3, 9))' 2>/dev/null || skip "there is no Python of version 3.9 or later"
if grep -qs __asan_init "$builddir/core/.libs/libmemories-core.so"; then
    skip "a library with AddressSanitizer can't be loaded by a program without it"
fi
MEMORIES_LIBRARY=$builddir/core/.libs/libmemories-core.so
PYTHONPATH=$srcdir/sdk/python
PYTHONDONTWRITEBYTECODE=1
export MEMORIES_LIBRARY PYTHONPATH PYTHONDONTWRITEBYTECODE

# guide NUMBER…: runs these Python blocks of the deployment guide as they stand (guide.py)
guide() {
    for number; do
        echo "== block $number"
        python3 "$srcdir/tests/python/guide.py" "$guide" "$number" || fail "block $number of $guide"
    done
}

# find_guide: its text lies beside the checkout, if at all; skips without it
find_guide() {
    guide=${MEMORIES_SHARED_DIR:-}/seed/deployment-guide.rst
    [ -r "$guide" ] || skip "the deployment guide is not here: set MEMORIES_SHARED_DIR to the directory with seed/deployment-guide.rst"
}
