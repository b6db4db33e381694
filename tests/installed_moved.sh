#!/bin/sh
# installed_moved.sh - an installation works after it was moved, also with nodes that run meanwhile; `make uninstall` removes it
# shellcheck disable=SC2154 # the directories: of installcheck-moved in Makefile.am
. "$srcdir/tests/assert.sh"
set -u
umask 022
build=$PWD
work=$(cd "$test_dir" && pwd -P)
unset MEMORIES_PLUGIN_PATH MEMORIES_LIBEXEC_DIR MEMORIES_IMAGE_DIR MEMORIES_TEMPLATE_DIR MEMORIES_PLUGIN_TOOL MEMORIES_LIBRARY
unset MEMORIES_PROVIDER LD_LIBRARY_PATH MAKEFLAGS MAKELEVEL
export MEMORIES_STATE_DIR="$work/state"
delete_notes() { [ ! -e "$work/deployed" ] || "$work/memories" --quiet delete notes; }
at_exit delete_notes
quietly() { "$@" >"$work/log" 2>&1 </dev/null || fail "$*: $(cat "$work/log")"; }
said() { grep -qF -- "$1" "$work/log" || fail "not printed: $1: $(cat "$work/log")"; }
cd "$work" || exit 1

stage=$work/stage
bin=${bindir#"$prefix"/} lib=${libdir#"$prefix"/} libexec=${pkglibexecdir#"$prefix"/}
pkgconfig=${pkgconfigdir#"$prefix"/} python=${pythonpackagesdir#"$prefix"/}
memories() { "$work/memories" "$@"; }

# The program is called through a link.
move_to() {
    mv "$top" "$1"
    top=$1
    ln -sf "$top/$bin/memories" "$work/memories"
    export PKG_CONFIG_PATH="$top/$pkgconfig"
}

# The configured prefix has an installation too. So it is not enough that something works: it has to be from here.
check_programs() {
    for program in "$bin/memories" "$libexec/memories-agent"; do
        found=$(ldd "$top/$program" | sed -n 's/.*libmemories-core[^ ]* => \(.*\) (0x.*/\1/p')
        [ "$found" -ef "$top/$lib/libmemories-core.so" ] || fail "$program loads $found"
    done
    quietly memories plugins --json
    said "\"$top/$lib/memories/plugins-1/provider-local.so\""
    quietly memories plan server.yaml --isolate standalone
}

check_library() {
    pkg-config --cflags --libs memories-core >flags
    quietly xargs -a flags $CC -Wl,-rpath,"$top/$lib" -o foreign "$srcdir/examples/deploy.c"
    ./foreign server.yaml none >"$work/log" 2>&1 && fail "there is no such provider"
    said "in $top/$lib/memories/plugins-1"
    python3 -c 'import sys; sys.exit(sys.version_info < (3, 9))' 2>/dev/null || return 0
    quietly env -u PYTHONDONTWRITEBYTECODE PYTHONPATH="$top/$python" python3 -c 'from memories.deployments import DeploymentManager
DeploymentManager().list_deployments()
print(open("/proc/self/maps").read())'
    said "$top/$lib/libmemories-core.so"
}

check_kit() {
    echo "from $top" >>"$(find "$top" -path '*/templates/topology/README.md')"
    quietly "$top/$bin/memories-plugin" new topology duo
    grep -qxF "from $top" topology-duo/README.md || fail "the templates are another installation's"
    quietly $MAKE -C topology-duo -f plain.mk CC="$CC" CFLAGS= mandir="$work/man" check install
    [ -f "$top/$lib/memories/plugins-1/topology-duo.so" ] || fail "the plugin is installed elsewhere: $(cat "$work/log")"
}

# The unit that would be installed, with a systemctl that agrees to everything. Root would get a unit of the system.
check_unit() {
    as_user=
    [ "$(id -u)" -ne 0 ] || as_user='unshare --user --map-user=65534'
    $as_user true || { skip_part "the agent's unit (root can't have a user namespace here)"; return; }
    mkdir systemd
    printf '#!/bin/sh\necho Version=252\n' | tee systemd/systemctl >systemd/loginctl
    chmod +x systemd/*
    quietly env PATH="$work/systemd:$PATH" XDG_CONFIG_HOME="$work/config" $as_user "$work/memories" agent --install
    grep -qF "ExecStart=\"$top/$libexec/memories-agent\"" config/systemd/user/*.service || fail "the unit runs another agent"
}

# A process's program follows a renaming, so the server also has to be a new one, which was started by the new path.
check_server() {
    pid=$(pgrep -n -f "^memories-server .*$MEMORIES_STATE_DIR/") || fail "no server runs"
    [ "$pid" != "${former_pid:-}" ] || fail "the server was not restarted"
    former_pid=$pid
    [ "$(readlink "/proc/$pid/exe")" = "$top/$libexec/memories-server" ] || fail "the server is $(readlink "/proc/$pid/exe")"
}

check_nodes() {
    : >deployed
    quietly memories deploy server.yaml --name notes
    check_server
    move_to "$work/moved again"
    quietly memories restart notes --service memories-server
    check_server
    quietly memories exec notes -- sh -c 'command -v memories-server'
    said "$top/$libexec/memories-server"
    quietly memories restart notes
    check_server
    quietly memories delete notes
    rm deployed
}

check_moved() {
    echo '{topology: standalone, provider: local, config: {server: {}}}' >server.yaml
    top=$stage$prefix
    move_to "$work/a prefix"
    check_programs
    check_library
    check_kit
    check_unit
    check_nodes
    move_to "$stage$prefix"
}

# What others have installed beside it stays.
check_uninstall() {
    plugins=$libdir/memories/plugins-1
    printf '%s\n' "$libdir/libmemories-core.so.99" "$plugins/provider-other.la" "$plugins/topology-duo.so" \
        "$pythonpackagesdir/memories/other.py" | sort >others
    while read -r file; do : >>"$stage$file"; done <others
    quietly $MAKE -C "$build" uninstall DESTDIR="$stage"
    find "$stage" ! -type d -printf '/%P\n' | sort | diff others - || fail "these are not the files that are to be left"
    left=$(find "$stage$prefix" -type d -empty -printf '%P\n' | grep memories) && fail "directories are left: $left"
    [ -d "$stage$bindir" ] || fail "$bindir is not ours to remove"
}

quietly $MAKE -C "$build" install DESTDIR="$stage"
if [ -z "$python_to_libdir" ]; then
    if readelf -d "$stage$bindir/memories" "$stage$pkglibexecdir/memories-agent" | grep -F ORIGIN; then
        fail "programs need no RUNPATH for $libdir"
    fi
elif printf '%s\n' "$bin" "$lib" "$libexec" "$pkgconfig" "$python" | finds '^/'; then
    skip_part "moving (not all directories are below the prefix)"
else
    check_moved
fi
check_uninstall
