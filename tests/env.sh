# tests/env.sh - run the programs of a build tree as if they were installed, on a state directory of its own
#
# Sourced by the end-to-end tests and benchmarks, and useful by hand:
#
#     cd build && . ../tests/env.sh && memories deploy ../examples/consensus.yaml
#
# builddir and srcdir may be set before; they default to this directory and to this file's own tree.
# When the shell ends, what was deployed here is deleted and the state directory removed.

: "${builddir:=.}"
builddir=$(cd "$builddir" && pwd)
if [ -z "${srcdir:-}" ]; then
    srcdir=$(dirname "${BASH_SOURCE:-$builddir/../tests/env.sh}")/..
fi
srcdir=$(cd "$srcdir" && pwd)
. "$srcdir/tests/assert.sh"
. "$srcdir/tests/network.sh"

# is_exhaustive: whether to widen a sample, or repeat on a further cloud or variant what another test shows
is_exhaustive() { [ -n "${MEMORIES_TEST_EXHAUSTIVE:-}" ]; }

# expect_timeout PART COMMAND…: runs it with a --timeout, which has to end it where it says PART. A busy machine may not get that
# far within a second: the command is repeated with longer limits then. The last one is in $limit_s.
expect_timeout() {
    late_part=$1
    shift
    for limit_s in 1 3 9 27; do
        expect 1 "$@" --timeout $limit_s
        case $err in *"$late_part"*) break ;; esac
    done
    contains "$err" "$late_part"
}

# shared_directory VENDOR - prints MEMORIES_SHARED_DIR if it has specs/VENDOR, and else nothing
shared_directory() { [ ! -d "${MEMORIES_SHARED_DIR:-/nonexistent}/specs/$1" ] || echo "$MEMORIES_SHARED_DIR"; }

# machine_root - finds what memories-machine-root has made, for tests that boot machines; skips where there is nothing, or an old one
machine_root() {
    maker=$srcdir/plugins/providers/local/machine/memories-machine-root
    for directory in "${MEMORIES_MACHINE_ROOT:-}" "$srcdir/build/machine-root" "$srcdir/../machine-root" /var/lib/memories/machine-root; do
        [ "$(cat "$directory/etc/memories-machine-root" 2>/dev/null)" = "$(sed -n 's/^root_version=//p' "$maker")" ] || continue
        MEMORIES_MACHINE_ROOT=$(cd "$directory/.." && pwd)/${directory##*/}
        export MEMORIES_MACHINE_ROOT
        return
    done
    skip "there is no root file system for machines, or an old one: as root, $maker ${MEMORIES_MACHINE_ROOT:-$srcdir/build/machine-root}"
}

# Several tests may do this at the same moment: a link is made once and then left alone.
link_program() {
    [ "$1" -ef "$2" ] || [ "$(readlink "$2")" = "$1" ] && return
    ln -s "$1" "$2.$$"
    mv -fT "$2.$$" "$2"
}

libexec=$builddir/tests/libexec
mkdir -p "$libexec"
link_program "$builddir/plugins/providers/local/node/memories-node" "$libexec/memories-node"
link_program "$srcdir/sdk/host/memories_plugin.py" "$libexec/memories_plugin.py"
link_program "$builddir/sdk/memories-plugin-host" "$libexec/memories-plugin-host"
link_program "$builddir/plugins/providers/local/rootless/memories-rootless" "$libexec/memories-rootless"
link_program "$builddir/server/memories-server" "$libexec/memories-server"
link_program "$builddir/server/memories-transfer" "$libexec/memories-transfer"
# Where GDAL links OpenBLAS, that would start threads in the worker, of which LeakSanitizer complains after a fork.
export OPENBLAS_NUM_THREADS=1
export MEMORIES_SERVER_PROGRAM="$builddir/server/memories-server"
link_program "$builddir/node/memories-gateway" "$libexec/memories-gateway"
export MEMORIES_GATEWAY_PROGRAM="$builddir/node/memories-gateway"
link_program "$builddir/server/worker/memories-worker" "$libexec/memories-worker"
export MEMORIES_WORKER_PROGRAM="$builddir/server/worker/memories-worker"
link_program "$builddir/agent/.libs/memories-agent" "$libexec/memories-agent"
link_program "$srcdir/tests/end_to_end/lib/watchdog" "$libexec/memories-watchdog"
export MEMORIES_TEST_WATCHDOG="$builddir/cli/watchdog/.libs/memories-watchdog"
link_program "$builddir/operations/tunnel/memories-forwarder" "$libexec/memories-forwarder"
link_program "$builddir/agent/courier/memories-courier" "$libexec/memories-courier"
link_program "$srcdir/plugins/providers/local/machine/memories-machine-root" "$libexec/memories-machine-root"

# without_watchdog - from here on, what a killed command leaves stays as it is, as after a power failure
without_watchdog() {
    MEMORIES_LIBEXEC_DIR=$test_dir/libexec
    mkdir -p "$MEMORIES_LIBEXEC_DIR"
    for helper in "$libexec"/*; do
        case $helper in *-watchdog | *[0-9]) ;; *) cp -P "$helper" "$MEMORIES_LIBEXEC_DIR" ;; esac
    done
}

# Every directory that holds a plugin that `make` or `make check` has built, our own before those of the tests.
plugin_directories() {
    { find "$builddir/plugins" "$builddir/tests/plugins" -path '*/.libs/*' \
        \( -name 'provider-*.so' -o -name 'topology-*.so' \) -printf '%h\n' 2>/dev/null || :; } | LC_ALL=C sort -u
}

MEMORIES_PLUGIN_PATH=$(plugin_directories | paste -sd: -)
MEMORIES_LIBEXEC_DIR=$libexec
MEMORIES_IMAGE_DIR=$builddir/server/image
MEMORIES_EXAMPLE_DIR=$srcdir/examples
MEMORIES_STATE_DIR=$test_dir/state
# What a simulator writes here fails the test, even if all commands have ended as they should.
export MEMORIES_TEST_COMPLAINTS="$failures"
PATH=$builddir/cli:$builddir/sdk:$PATH:/usr/sbin # on Debian only root has that, with haproxy and nft
# Tests run the system's Python, as nodes do: it has Debian's modules, every account can run it, and it starts faster than
# pyenv's. A test that needs packages which the user has installed calls use_own_python.
export MEMORIES_TEST_OWN_PYTHON="${MEMORIES_TEST_OWN_PYTHON:-$(command -v python3 || :)}"
if [ -x /usr/bin/python3 ] && [ "$MEMORIES_TEST_OWN_PYTHON" != /usr/bin/python3 ]; then
    mkdir -p "$builddir/tests/bin"
    link_program /usr/bin/python3 "$builddir/tests/bin/python3"
    PATH=$builddir/tests/bin:$PATH
fi
use_own_python() {
    own_python=$("$MEMORIES_TEST_OWN_PYTHON" -c 'import sys; print(sys.executable)' 2>/dev/null) || return 0
    mkdir -p "$test_dir/own-python"
    printf '#!/bin/sh\nexec "%s" "$@"\n' "$own_python" >"$test_dir/own-python/python3"
    chmod +x "$test_dir/own-python/python3"
    PATH=$test_dir/own-python:$PATH
}
# Nodes pass on no variables, so a script before each program sets those for Go that tests/environment names. Benchmarks have none.
if [ -n "${MEMORIES_TEST_GO_SETTINGS:-}" ]; then
    mkdir "$test_dir/go-programs"
    for program in etcd dockerd; do
        real_program=$(command -v $program) || continue
        printf '#!/bin/sh\n%s exec "%s" "$@"\n' "$MEMORIES_TEST_GO_SETTINGS" "$real_program" >"$test_dir/go-programs/$program"
        chmod +x "$test_dir/go-programs/$program"
    done
    PATH=$test_dir/go-programs:$PATH
fi
# The program itself: the script that libtool puts before it takes longer than most commands do.
if [ -x "$builddir/cli/.libs/memories" ]; then
    PATH=$builddir/cli/.libs:$PATH
    LD_LIBRARY_PATH=$builddir/core/.libs${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}
    export LD_LIBRARY_PATH
fi
export MEMORIES_PLUGIN_PATH MEMORIES_LIBEXEC_DIR MEMORIES_IMAGE_DIR MEMORIES_EXAMPLE_DIR MEMORIES_STATE_DIR PATH
unset NO_COLOR XDG_STATE_HOME MEMORIES_PROVIDER MEMORIES_ACTOR MEMORIES_STATE MEMORIES_STATE_PASSPHRASE

# await_healthy N ARGUMENT... - until `memories status` says so of N members, and has it in $out. It gives a member only
# two seconds, which a busy machine can miss.
await_healthy() { wait_until 20 status_has "$1 of $1 members are healthy" "$@"; }
status_has() {
    wanted=$1
    shift 2
    expect 0 memories status "$@"
    case $out in *"$wanted"*) ;; *) return 1 ;; esac
}

# A deployment that can't be deleted fails the test, and keeps its state directory.
delete_deployments() {
    [ -e "$MEMORIES_STATE_DIR/memories.db" ] || return 0
    listed=$(memories list --json) || { fail "can't list what is left in $MEMORIES_STATE_DIR"; keeps_test_dir=yes; }
    for id in $(printf '%s' "$listed" | grep -o '"id":"[^"]*"' | cut -d '"' -f 4); do
        memories --quiet delete "$id" --allow-data-loss >/dev/null && continue
        echo "left behind: $id in $MEMORIES_STATE_DIR" >&2
        test_status=1 keeps_test_dir=yes
    done
}
at_exit delete_deployments
