#!/bin/sh
# headers.sh - each installed header compiles alone, twice, as C and as C++, in an earlier and the current standard, with the strictest warnings
. "$srcdir/tests/assert.sh"
set -u
work=$test_dir
flags="-Wall -Wextra -Wpedantic -Wshadow -Werror -I$srcdir/include -I$builddir/include"
has_cxx=yes
if ! ${CXX:-c++} --version >/dev/null 2>&1; then
    has_cxx=
    skip_part "there is no C++ compiler"
fi

for header in "$srcdir"/include/memories/*.h "$srcdir"/include/memories/kit/*.h "$builddir"/include/memories/*.h; do
    name=${header##*/include/}
    printf '#include <%s>\n#include <%s>\nint memories_test_nothing;\n' "$name" "$name" > "$work/alone.c"
    cp "$work/alone.c" "$work/alone.cc"
    for year in 17 23; do
        # shellcheck disable=SC2086 # words on purpose
        ${CC:-cc} -std=c$year -Wstrict-prototypes $flags -c -o "$work/alone.o" "$work/alone.c"
        # shellcheck disable=SC2086
        [ -z "$has_cxx" ] || ${CXX:-c++} -std=c++$year -Wold-style-cast $flags -c -o "$work/alone.o" "$work/alone.cc"
    done
    echo "$name"
done
