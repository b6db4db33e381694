#!/bin/sh
# minimal.sh - builds, installs and tests the minimal build as docs/sdk/building.md says, and follows the first pages with it
#
# It installs packages, and memories into /usr/local. So run it only through `make fresh-minimal`, which starts it in the
# tarball's sources, as root of a Debian with nothing but its minimum.
srcdir=$PWD
. "$srcdir/tests/assert.sh"
. "$srcdir/tests/end_to_end/lib/first_pages.sh"

for program in python3 g++; do
    if command -v $program; then
        fail "this system has $program, so it proves nothing: run make fresh-minimal"
    fi
done

export DEBIAN_FRONTEND=noninteractive
echo 'APT::Get::Assume-Yes "true";' >"$test_dir/apt.conf"
export APT_CONFIG="$test_dir/apt.conf"
apt-get update
sudo() { "$@"; }
make() (
    command make "$@"
    [ $# -gt 0 ] || { echo "User and system time of the shell, and of make:" && times; }
)

sed -n '/^```sh$/,/^```$/{/^```/!p}' docs/sdk/building.md >"$test_dir/commands"
# shellcheck disable=SC1091 # it was just written
. "$test_dir/commands"
unset -f make

# A plugin in C needs no Python.
memories-plugin new provider cloudlet --directory "$test_dir/cloudlet"
make -C "$test_dir/cloudlet" -f plain.mk check

apt-get install --no-install-recommends check
./config.status --recheck
make CFLAGS=-O0 check

# The first program deploys Python's web server.
apt-get install --no-install-recommends python3
follow_first_program

# The first plugin is a machine driver in Python, which needs ssh. Only the test's own network needs ip.
apt-get install --no-install-recommends openssh-client iproute2
follow_first_plugin

# Debian's CMake is too old for the page, so only tests/minimal.sh follows those commands.
apt-get install --no-install-recommends meson
follow_cmake_and_meson
