# shellcheck shell=sh disable=SC2154 # what tests/assert.sh defines
# first_pages.sh - follows the first pages for programmers, with the memories that PATH and pkg-config find; sourced
. "$srcdir/tests/end_to_end/lib/guide.sh"
. "$srcdir/tests/network.sh"

# follow_in DIRECTORY PAGE COUNT - in a subshell, since a page changes the directory and exports variables
follow_in() (
    mkdir -p "$test_dir/$1"
    cd "$test_dir/$1" || exit 1
    export LC_ALL=C.UTF-8 MEMORIES_STATE_DIR="$test_dir/state" MEMORIES_SPACE_ENOUGH_MIB=512
    follow_page "$2" "$3"
    echo "followed $2"
)

# The page's simulator invents addresses, so it gets a network with no way out.
follow_first_plugin() {
    # shellcheck disable=SC2016 # for the inner shell
    with_loopback_only env srcdir="$srcdir" bash -c '
        . "$srcdir/tests/assert.sh"
        . "$srcdir/tests/end_to_end/lib/first_pages.sh"
        follow_in plugin docs/sdk/first-plugin.md 8'
}

follow_first_program() { follow_in program docs/sdk/first-program.md 2; }
# After follow_first_program, whose files it builds.
follow_cmake_and_meson() { follow_in program docs/sdk/cmake-meson.md 2; }
