#!/bin/sh
# debian13-json-c.sh DIRECTORY BUILD TEST… - runs unit tests of a build with the json-c of Debian 13, without rebuilding them
#
# Tests that do not use json-c are left out. The library is Debian's package, which apt fetches from this machine's mirror
# and checks against Debian's keys. It is unpacked into DIRECTORY once, and the logs go there too. This needs no root,
# installs nothing, and leaves apt and dpkg as they are.
# Exit code 77: skipped, because the package can't be had or this machine has that version itself.
set -eu
scripts=$(cd "$(dirname "$0")" && pwd)
fail() { echo "debian13-json-c.sh: $*" >&2; exit 1; }
skip() { echo "skipped: the unit tests with Debian 13's json-c: $*"; exit 77; }
[ $# -ge 3 ] || fail "usage: debian13-json-c.sh DIRECTORY BUILD TEST…"
mkdir -p "$1/tests"
directory=$(cd "$1" && pwd) build=$(cd "$2" && pwd)
shift 2
library=$directory/lib/libjson-c.so.5

apt_get() {
    timeout 300 apt-get -qq -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=/dev/null \
        -o "Dir::State::Lists=$work/lists" -o Dir::State::Status=/dev/null -o "Dir::Cache=$work/cache" \
        -o Dir::Cache::pkgcache=packages -o Acquire::Languages=none -o "APT::Sandbox::User=$(id -un)" "$@"
}

download() {
    mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep '/debian/*$' | head -n 1)
    [ -n "$mirror" ] || skip "apt has no mirror of Debian"
    mkdir -p "$work/lists/partial" "$work/cache"
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >"$work/sources.list"
    (cd "$work" && apt_get update && apt_get download libjson-c5) >"$directory/apt.log" 2>&1 ||
        skip "apt can't get libjson-c5 of trixie from $mirror; see $directory/apt.log"
}

# The package wants glibc 2.38, but only for the C23 names of strtoll and strtoull. So its dependency libc.so.6 is renamed
# to libc23.so, a name of the same length. That library has these two, and depends on the real one for all others.
adapt_to_old_glibc() {
    cat >"$work/c23.c" <<'C'
#include <stdlib.h>
long long __isoc23_strtoll(const char *text, char **end, int base) { return strtoll(text, end, base); }
unsigned long long __isoc23_strtoull(const char *text, char **end, int base) { return strtoull(text, end, base); }
C
    objdump -p "$1" | sed -n -e 's/.* \(GLIBC_2\.38\)$/\1 { __isoc23_*; };/p' -e 's/.* \(GLIBC_[0-9.]*\)$/\1 {};/p' |
        sort -u >"$work/c23.map"
    cc -std=c17 -shared -fPIC -Wl,--version-script="$work/c23.map" -o "$work/lib/libc23.so" "$work/c23.c"
    LC_ALL=C sed -i 's/libc\.so\.6/libc23.so/' "$1"
}

install_library() (
    work=$(mktemp -d "$directory/download.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    trap 'exit 130' INT TERM HUP
    download
    dpkg-deb --extract "$work"/libjson-c5_*.deb "$work/root"
    mkdir "$work/lib"
    cp "$work"/root/usr/lib/*/libjson-c.so.5 "$work/lib"
    dpkg-deb --field "$work"/libjson-c5_*.deb Version >"$work/lib/version"
    if ldd "$work/lib/libjson-c.so.5" 2>&1 | grep -q 'GLIBC_2\.38.* not found'; then
        adapt_to_old_glibc "$work/lib/libjson-c.so.5"
    fi
    mv "$work/lib" "$directory/lib"
)

# queue_of TEST… - prints those that load json-c, as pool.py takes them. The dynamic linker says which file they load.
queue_of() {
    for name; do
        program=$build/${name%/*}/.libs/${name##*/} # behind a script of libtool's
        [ -x "$program" ] || program=$build/$name
        [ -x "$program" ] || fail "$program is not built"
        loaded=$(LD_LIBRARY_PATH=$directory/lib ldd "$program" | sed -n 's/.*libjson-c[^ ]* => \([^(]*\) (.*/\1/p')
        [ -n "$loaded" ] || continue
        [ "$loaded" = "$library" ] || fail "$name loads $loaded in place of $library"
        echo "newcomer $name $directory"
    done
}

pool() { /usr/bin/python3 "$scripts/pool.py" "$@" "$directory/results.txt" >/dev/null; }
failures() { grep -E '^(FAIL|ERROR) ' "$directory/results.txt" | cut -d ' ' -f 4-; }

case $(pkg-config --modversion json-c) in 0.18 | 0.18.*) skip "this machine has that version itself" ;; esac
[ -f "$library" ] || install_library
queue_of "$@" >"$directory/queue.txt"
[ -s "$directory/queue.txt" ] || fail "none of these tests loads json-c"

# To pool.py this directory is a build. test_json_strict asks the library for its version.
cat >"$directory/tests/run" <<'RUN'
#!/bin/sh
directory=${0%/tests/run}
export LD_LIBRARY_PATH="$directory/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}" MEMORIES_TEST_JSON_C=0.18
exec "$(cat "$directory/build")/tests/run" "$@"
RUN
echo "$build" >"$directory/build"
chmod +x "$directory/tests/run"
find "$directory/tests" -name '*.trs' -delete

pool <"$directory/queue.txt"
failed=$(failures)
if [ -n "$failed" ]; then
    "$scripts/failed_tests.sh" --brief "$directory"
    echo "Once more, alone"
    echo "$failed" | pool --alone
    [ -z "$(failures)" ] || fail "with Debian 13's json-c these fail: $(failures | cut -d ' ' -f 2 | paste -s -d ' ')"
    echo "$failed" | awk '{ print "unsteady: " $2 " failed, and passed when it was run again alone" }'
fi
echo "PASS: $(wc -l <"$directory/queue.txt") unit tests with Debian 13's json-c $(cat "$directory/lib/version")"
