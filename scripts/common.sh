# shellcheck shell=sh disable=SC2034 # variables are used by the scripts that source this
# common.sh - what quickstart.sh and run-tests.sh share; sourced, not run
#
# Everything that is built goes to $build (default: build/ beside this checkout); sources are copied there first, so that
# the generated configure script and its helpers stay out of the checkout too.
set -eu
umask 022
root=$(cd "$(dirname "$0")" && pwd)
build=${MEMORIES_BUILD_DIR:-$root/build}
jobs=$(nproc 2>/dev/null || echo 1)
. "$root/scripts/apt.sh"

# Root runs no plugins below a directory that another user can rename.
if [ "$(id -u)" -eq 0 ] && [ "$(stat -c %u "$root")" -ne 0 ] && [ -z "${MEMORIES_BUILD_DIR:-}" ]; then
    fail "$root belongs to $(stat -c %U "$root"): run this as that user (it calls sudo where it has to)," \
        "or set MEMORIES_BUILD_DIR to a directory of root's"
fi

# With check, the build of quickstart.sh can run the unit tests too.
build_packages=$compiler_packages' make autoconf automake libtool pkg-config libltdl-dev libcurl4-openssl-dev libjson-c-dev libssl-dev
    libyaml-dev libsqlite3-dev libxml2-dev libmicrohttpd-dev nettle-dev zlib1g-dev libjs-leaflet haproxy
    libstemmer-dev libutf8proc-dev libmagics++-data libgdal-dev python3 tzdata check'
run_packages='ca-certificates curl etcd-server iproute2 lego netbase nftables openssh-client procps'

# Copies the sources to $build/source (times kept, so that make builds only what changed) and generates configure there.
copy_sources() {
    mkdir -p "$build/source"
    (cd "$root" && tar -cf - --exclude=./.git --exclude=./build --exclude="./${build#"$root"/}" --exclude=./autom4te.cache \
        --exclude=./configure --exclude='Makefile.in' --exclude=./aclocal.m4 .) | tar -xf - -C "$build/source"
    sh "$root/scripts/commit.sh" "$root" >"$build/source/.commit"
    # The copy of a source that has moved since would still be found, by an #include or by the tests of lists, style and the manual.
    (cd "$build/source" && find . -path ./build-aux -prune -o \( -name '*.[ch]' -o -name '*.sh' -o -name '*.py' -o -name '*.m[dk]' \) -print) |
        while read -r file; do [ -e "$root/$file" ] || rm "$build/source/$file"; done
    if [ ! -x "$build/source/configure" ] || [ "$root/configure.ac" -nt "$build/source/configure" ]; then
        (cd "$build/source" && run autoreconf -i >"$build/autoreconf.log" 2>&1) || { cat "$build/autoreconf.log"; fail "autoreconf failed"; }
    fi
}

# configure_in DIRECTORY OPTION… - configures once, and again when configure or the options changed. The directory is then
# emptied, because make would keep the objects that were compiled with the former flags.
configure_in() {
    directory=$1
    shift
    if [ ! -f "$directory/Makefile" ] || [ "$build/source/configure" -nt "$directory/Makefile" ] ||
        [ "$(cat "$directory/options" 2>/dev/null)" != "$*" ]; then
        rm -rf "$directory"
        mkdir -p "$directory"
        (cd "$directory" && run "$build/source/configure" -q "$@") >"$directory/configure.log" 2>&1 || {
            tail -n 30 "$directory/configure.log"
            fail "configure failed; all of it: $directory/configure.log"
        }
        printf '%s' "$*" >"$directory/options"
    fi
}

# show_progress STEPS <OUTPUT-OF-MAKE - tells the share of the steps that have begun: on a terminal in one line, elsewhere by tenths
show_progress() {
    begun=0 shown=0
    while IFS= read -r line; do
        case $line in '  CC '* | '  CCLD '* | '  GEN '* | '  AR '*) begun=$((begun + 1)) ;; *) continue ;; esac
        [ "$begun" -le "$1" ] || continue
        percent=$((100 * begun / $1))
        if [ -t 1 ]; then
            printf '\r    %3d %%  (%d of %d files)' "$percent" "$begun" "$1"
        elif [ $((percent / 10)) -gt $((shown / 10)) ]; then
            printf '    %3d %%  (%d of %d files)\n' "$percent" "$begun" "$1"
        fi
        shown=$percent
    done
    [ ! -t 1 ] || [ "$begun" -eq 0 ] || echo
}

# make_in DIRECTORY - builds it, and says how far that is; the output of make goes to DIRECTORY/make.log
make_in() {
    steps=$(make -n -C "$1" 2>/dev/null | grep -Ec 'echo "  (CC|CCLD|GEN|AR) ') || :
    rm -f "$1/make.failed"
    { make -s -C "$1" -j "$jobs" 2>&1 || : >"$1/make.failed"; } | tee "$1/make.log" | show_progress "$steps"
    [ -e "$1/make.failed" ] || return 0
    grep -Ev '^  (CC|CCLD|GEN|AR) ' "$1/make.log" | tail -n 40 >&2
    fail "the build failed; all of it: $1/make.log"
}
