#!/bin/sh
# embedding.sh - an application's life from Python and C: init, a build's events, commands, backups at a URL
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/python/env.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"

cd "$test_dir"
start_bucket
${CC:-cc} -std=gnu17 -Wall -Werror -I"$srcdir/include" -I"$builddir/include" "$srcdir/tests/python/running.c" \
    -L"$builddir/core/.libs" -lmemories-core -Wl,-rpath,"$builddir/core/.libs" -o running
python3 "$srcdir/tests/python/test_embedding.py"
