#!/bin/sh
# packages.sh - debian/ agrees with what is installed; `make check-packages` builds the packages and tries them
. "${srcdir:-.}/tests/env.sh"
export LC_ALL=C
unset MAKEFLAGS MAKELEVEL
debian=$srcdir/debian stage=$test_dir/stage tree=$test_dir/tree partial=$test_dir/partial

make -s -C "$builddir" show --eval "show: ; @printf '%s\\n' \$(foreach name, VERSION libdir pkglibexecdir \
    plugin_LTLIBRARIES prefix pythonpackagesdir, '\$(name)=\$(\$(name))')" >"$test_dir/variables" || fail "make fails"
variable() { sed -n "s/^$1=//p" "$test_dir/variables"; }
[ -n "$(variable plugin_LTLIBRARIES)" ] || skip "the plugins are within the library"

# ---- Each installed file is in exactly one package ----

# move VARIABLE PATH - that directory of the installation gets its place in Debian
move() {
    mkdir -p "$tree/$2"
    cp -al "$stage$(variable "$1")/." "$tree/$2"
    rm -r "${stage:?}$(variable "$1")"
}
# Other tests use this build meanwhile: nothing is to be made again.
expect 0 make -C "$builddir" -o Makefile -o all-am install-exec-am install-data-am DESTDIR="$stage"
cp -al "$stage" "$partial"
move pythonpackagesdir usr/lib/python3/dist-packages
move pkglibexecdir usr/libexec/memories
move libdir usr/lib/TRIPLET
move prefix usr

cd "$tree" || exit 1
find usr ! -type d | sort >"$test_dir/installed"
# Lines with two words or more name files of the sources.
for pattern in $(sed '/^#/d; / /d; s/${DEB_HOST_MULTIARCH}/TRIPLET/' "$debian"/*.install "$debian/not-installed"); do
    case $pattern in */images/'*64'/*) continue ;; esac # only with a cross compiler
    [ -e "$pattern" ] || [ -L "$pattern" ] || fail "debian/ names $pattern, which is not installed"
    find "$pattern" ! -type d
done >"$test_dir/packaged"
sort "$test_dir/packaged" | diff "$test_dir/installed" - || fail "in no package (<) or in two (>): see debian/*.install"

# ---- Versions and symbols ----

equal "$(sed -n '1s/^memories (\([^+)]*\).*/\1/p' "$debian/changelog")" "$(variable VERSION)"
grep -v '^#' "$srcdir/tests/abi/symbols.list" | sort >"$test_dir/exported"
sed -n 's/^ \(memories_.*\)@.*/\1/p' "$debian/libmemories-core0.symbols" | sort | diff "$test_dir/exported" - ||
    fail "debian/libmemories-core0.symbols differs from tests/abi/symbols.list"

# ---- No package brings another that starts a service ----

awk '/^[A-Z]/ { field = $1 } !/^#/ && field ~ /^(Pre-Depends|Depends|Recommends):/' "$debian/control" >"$test_dir/brought"
lacks haproxy "$test_dir/brought"
lacks etcd-server "$test_dir/brought"

# ---- Each plugin has a package, which is named when it is missing ----

# An installation of the test's own, which can lack things whatever is in the configured prefix.
unset LD_LIBRARY_PATH MEMORIES_IMAGE_DIR MEMORIES_LIBEXEC_DIR MEMORIES_PLUGIN_PATH
memories=$partial$(variable prefix)/bin/memories plugins=$partial$(variable libdir)/memories/plugins-1
PATH=${memories%/*}:$PATH # for the clean-up
for file in usr/lib/TRIPLET/memories/plugins-1/*.so; do
    plugin=$(basename "$file" .so)
    grep -qx "Package: memories-$plugin" "$debian/control" || fail "debian/control has no memories-$plugin"
    rm "$plugins/$plugin.so"
    expect 4 "$memories" list --trace-plugin "$plugin"
    contains "$err" "apt-get install memories-$plugin"
    ln "$file" "$plugins"
done

# ---- So are those of the server and the worker ----

cd "$test_dir" || exit 1
rm "$partial$(variable pkglibexecdir)/memories-server" "$partial$(variable pkglibexecdir)/memories-worker"
echo '{topology: standalone, config: {isolation: process, server: {models: [{name: a, model: a, url: "https://a.example"}]}}}' >a.yaml
if ! command -v memories-server >/dev/null; then
    expect 1 "$memories" plan a.yaml
    contains "$err" "apt-get install memories-server memories-worker"
else
    skip_part "a missing server: memories-server is in the PATH"
fi
