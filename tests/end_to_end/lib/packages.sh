# shellcheck shell=sh disable=SC2154 # what tests/env.sh defines
# packages.sh - memories from its Debian packages or its portable tarball, in place of the build; sourced

forget_build() {
    unset MEMORIES_PLUGIN_PATH MEMORIES_LIBEXEC_DIR MEMORIES_IMAGE_DIR MEMORIES_EXAMPLE_DIR LD_LIBRARY_PATH
    unset MEMORIES_SERVER_PROGRAM MEMORIES_GATEWAY_PROGRAM MEMORIES_WORKER_PROGRAM
    PATH=$(echo "$PATH" | tr : '\n' | grep -vF -e "$builddir/cli" -e "$builddir/sdk" | paste -sd :)
}

# use_packages DIRECTORY - its .deb files lie over /usr, in this test's mount namespace, and nothing leads to the build
use_packages() {
    for package in "$1"/*.deb; do dpkg-deb --extract "$package" "$test_dir/packages"; done
    mount -t overlay -o "lowerdir=$test_dir/packages/usr:/usr" packages /usr
    forget_build
    # shellcheck disable=SC2034 # for agent_start alone
    MEMORIES_LIBEXEC_DIR=/usr/libexec/memories
    equal "$(command -v memories)" /usr/bin/memories
}

# use_tarball FILE - the command can't run this machine's Python, openssl, pgBackRest or restic, and so needs the bundled ones
use_tarball() {
    mkdir "$test_dir/tarball"
    tar -xf "$1" -C "$test_dir/tarball"
    forget_build

    install -D /dev/stdin "$test_dir/tarball/bin/memories" <<END
#!/bin/sh
exec unshare --mount sh -ec 'for name in python3 openssl pgbackrest restic; do
    while hidden=\$(command -v \$name); do mount --bind /dev/null "\$hidden"; hash -r; done
done
exec "\$0" "\$@"' $test_dir/tarball/memories/bin/memories "\$@"
END
    PATH=$test_dir/tarball/bin:$PATH
    # shellcheck disable=SC2034 # for agent_start alone
    MEMORIES_LIBEXEC_DIR=$test_dir/tarball/memories/libexec/memories
}

# use_chosen_installation - by MEMORIES_TEST_PACKAGES or MEMORIES_TEST_TARBALL. $documents then has its examples.
# shellcheck disable=SC2034 # for the test
use_chosen_installation() {
    documents=$srcdir
    if [ -n "${MEMORIES_TEST_PACKAGES:-}" ]; then
        use_packages "$MEMORIES_TEST_PACKAGES"
        documents=/usr/share/doc/memories
    elif [ -n "${MEMORIES_TEST_TARBALL:-}" ]; then
        use_tarball "$MEMORIES_TEST_TARBALL"
        documents=$test_dir/tarball/memories/share/doc/memories
    fi
}
