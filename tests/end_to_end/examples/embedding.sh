#!/bin/sh
# embedding.sh - the programs in docs/sdk/first-program.md and memories(3) are complete: they compile as they stand, and do what is said;
# and a program that loads the library while it runs stays as it was
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/guide.sh"
command -v python3 >/dev/null || skip "python3 is not installed, whose web server the page deploys"

# The page's compiler is this build's, and is strict.
cc() {
    # shellcheck disable=SC2086 # words on purpose
    command ${CC:-cc} ${SANITIZE:-} -std=c17 -Wall -Wextra -Wpedantic -Werror "$@"
}
export PKG_CONFIG_PATH="$builddir/core${PKG_CONFIG_PATH:+:$PKG_CONFIG_PATH}"

cd "$test_dir"
follow_page docs/sdk/first-program.md 2
contains "$out" '90 %'
expect 2 "$test_dir/site"
expect 1 "$test_dir/site" nothing.yaml
contains "$err" "not-found: can't open nothing.yaml"
printf 'topology: standalone\nconfig: {regoin: a, zoen: b}\n' >"$test_dir/wrong.yaml"
expect 1 "$test_dir/site" "$test_dir/wrong.yaml"
contains "$err" config.regoin
contains "$err" config.zoen

sed -n '/^\.EX$/,/^\.EE$/p' "$srcdir/docs/man/memories.3" | sed -e '/^\.E/d' -e 's/\\e/\\/g' >"$test_dir/list.c"
# shellcheck disable=SC2046 # words on purpose
cc list.c $(pkg-config --cflags --libs memories-core) -o list
expect 0 "$test_dir/list"
equal "$out" ''
memories deploy "$test_dir/site.yaml" --name one --quiet >/dev/null
expect 0 "$test_dir/list"
contains "$out" ' is running'

# Not linked with the library.
# shellcheck disable=SC2086 # words on purpose
command ${CC:-cc} ${SANITIZE:-} -std=gnu17 -Wall -Wextra -Werror -I"$srcdir/include" -I"$builddir/include" \
    "$srcdir/tests/end_to_end/examples/embedding_dlopen.c" -ldl -o "$test_dir/embedding_dlopen"
expect 0 "$test_dir/embedding_dlopen" "$builddir/core/.libs/libmemories-core.so" "$test_dir/site.yaml"

# The page names every function.
for name in $(grep -v '^#' "$srcdir/tests/abi/symbols.list"); do
    grep -qx "$name" "$srcdir/docs/man/memories.3" || fail "memories(3) does not name $name"
done
