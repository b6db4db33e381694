# shellcheck shell=sh disable=SC2154 # what tests/env.sh defines
# second_build.sh - for tests that configure the sources with other switches, and reuse this build's objects; sourced
[ ! -f "$srcdir/config.status" ] || skip "the sources are configured in place, which rules out a second build"
umask 022
unset MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES
prefix=$test_dir/prefix
mkdir "$test_dir/build"
cd "$test_dir/build" || exit 1

# The sources are shared with other tests, so make must not regenerate anything there.
build() { make -o Makefile -o config.status AM_MAKEFLAGS='-o Makefile -o config.status' "$@"; }

# copy_objects FOLDER… - all but those that contain the prefix
copy_objects() {
    env -C "$builddir" find "$@" \( -name '*.o' -o -name '*.lo' -o -name .dirstamp \) ! -name 'libinstallation*' \
        ! -name builtin.o -exec cp -p --parents -t "$test_dir/build" {} +
}

use_installation() {
    unset MEMORIES_PLUGIN_PATH MEMORIES_LIBEXEC_DIR MEMORIES_IMAGE_DIR MEMORIES_EXAMPLE_DIR
    export PATH="$prefix/bin:$PATH" LD_LIBRARY_PATH="$prefix/lib" PKG_CONFIG_PATH="$prefix/lib/pkgconfig"
}

# words <LINES - prints them sorted, in one line
words() { LC_ALL=C sort -u | paste -s -d ' '; }
