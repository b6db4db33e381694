# shellcheck shell=sh disable=SC2154 # what tests/env.sh defines
# installation.sh - a portable installation for a test; sourced
#
# It is the content of MEMORIES_TEST_TARBALL, or else this build with a bundle of this machine's libraries.

# install_portable PREFIX
install_portable() {
    mkdir -p "$1"
    if [ -n "${MEMORIES_TEST_TARBALL:-}" ]; then
        tar -xf "$MEMORIES_TEST_TARBALL" -C "$1" --strip-components 1
        return
    fi

    grep -sqx VERSION_CODENAME=bookworm /etc/os-release || skip "bundles are made on Debian 12"
    for program in etcdctl patchelf pgbackrest restic; do
        command -v $program >/dev/null || skip "$program is not installed"
    done
    configured=$(sed -n 's/^prefix = //p' "$builddir/Makefile")
    [ "$configured" != /usr ] || skip "an installation in /usr can't be moved"

    # The sources are shared with other tests, so make must not regenerate anything there.
    expect 0 env -u MAKEFLAGS make -C "$builddir" -o Makefile -o config.status AM_MAKEFLAGS='-o Makefile -o config.status' \
        install DESTDIR="$test_dir/installed" worker_installs= image_DATA=
    rm "$test_dir/installed$configured/libexec/memories/memories-worker"
    mv -T "$test_dir/installed$configured" "$1"
    expect 0 /usr/bin/python3 -B "$srcdir/scripts/portable/bundle.py" "$1" /
}
