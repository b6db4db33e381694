#!/bin/sh
# tarball.sh - `make dist` takes every file that git has
. "${srcdir:-.}/tests/env.sh"

# run-tests.sh builds from a copy of the sources below the checkout.
checkout=$(git -C "$srcdir" rev-parse --show-toplevel 2>/dev/null) && [ -e "$checkout/include/memories/plugin.h" ] ||
    skip "the sources are not in a checkout of git"

unset MAKEFLAGS MAKELEVEL
expect 0 make -s -C "$builddir" -o Makefile AM_MAKEFLAGS='-o Makefile' distdir-am distdir="$test_dir/dist"
cd "$srcdir" || exit 1
export LC_ALL=C
find "$test_dir/dist" ! -type d -printf '%P\n' | sort >"$test_dir/distributed"
git -C "$checkout" -c core.quotePath=false ls-files >"$test_dir/tracked" || fail "git can't list the files"
missing=$(sort "$test_dir/tracked" | comm -23 - "$test_dir/distributed" | xargs -r -d '\n' ls -d 2>/dev/null)
[ -z "$missing" ] || fail "not in the tarball; name each in its folder's .mk, in EXTRA_DIST if nowhere else:
$missing"
