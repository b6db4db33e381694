# shellcheck shell=sh disable=SC2154 # what tests/env.sh defines
# packages.sh - memories from its Debian packages, in place of the build; sourced

# use_packages DIRECTORY - its .deb files lie over /usr, in this test's mount namespace, and nothing leads to the build
use_packages() {
    for package in "$1"/*.deb; do dpkg-deb --extract "$package" "$test_dir/packages"; done
    mount -t overlay -o "lowerdir=$test_dir/packages/usr:/usr" packages /usr
    unset MEMORIES_PLUGIN_PATH MEMORIES_LIBEXEC_DIR MEMORIES_IMAGE_DIR MEMORIES_EXAMPLE_DIR LD_LIBRARY_PATH
    unset MEMORIES_SERVER_PROGRAM MEMORIES_GATEWAY_PROGRAM MEMORIES_WORKER_PROGRAM
    PATH=$(echo "$PATH" | tr : '\n' | grep -vF -e "$builddir/cli" -e "$builddir/sdk" | paste -sd :)
    # shellcheck disable=SC2034 # for agent_start alone
    MEMORIES_LIBEXEC_DIR=/usr/libexec/memories
    equal "$(command -v memories)" /usr/bin/memories
}
