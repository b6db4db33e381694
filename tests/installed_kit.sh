#!/bin/sh
# installed_kit.sh - the author's kit of the installed package, from outside: the templates in C with gcc and with clang, with
# make alone and with autoconf, the provider as C++; consensus on the template's provider, the template's pair on local
. "$srcdir/tests/assert.sh"
set -u
work=$test_dir
unset MEMORIES_PLUGIN_PATH MEMORIES_LIBEXEC_DIR MEMORIES_IMAGE_DIR MEMORIES_TEMPLATE_DIR MEMORIES_PLUGIN_TOOL MAKEFLAGS MAKELEVEL
export MEMORIES_STATE_DIR="$work/state" PKG_CONFIG_PATH="$pkgconfigdir${PKG_CONFIG_PATH:+:$PKG_CONFIG_PATH}"
export ACLOCAL_PATH="$aclocaldir${ACLOCAL_PATH:+:$ACLOCAL_PATH}" PATH="$bindir:$PATH"
quietly() { "$@" >"$work/log" 2>&1 || fail "$*: $(cat "$work/log")"; }
cd "$work"

memories-plugin new provider cloudlet >/dev/null
memories-plugin new topology duo >/dev/null
memories-plugin new driver bolt >/dev/null
memories-plugin new driver acme --language python >/dev/null
plugindir=$(pkg-config --variable=plugindir memories-core | xargs realpath -s)

# plain PROJECT COMPILER FLAGS
plain() {
    build=$1-plain-$2
    mkdir -m 700 "$build"
    quietly make -C "$build" -f "../$1/plain.mk" CC="$2" CFLAGS="$3 -O2 -g -Wall -Wextra -Werror" check
    for test in check plan; do grep -q "^PASS: .*/$test.sh" "$work/log" || fail "$build: $test.sh did not pass: $(cat "$work/log")"; done
    echo "$build"
}

# autotools PROJECT COMPILER
autotools() {
    build=$1-autotools-$2
    mkdir -m 700 "$build"
    (
        cd "$build"
        quietly "../$1/configure" CC="$2" --prefix="$work/prefix" --with-plugindir="$work/$build/installed"
        quietly make
        quietly make check
        for test in check plan; do grep -q "^PASS: tests/$test.sh" "$work/log" || fail "$build: $test.sh did not pass"; done
        quietly make install
        [ "$(ls installed)" = "$1.so" ] || fail "$build installed: $(ls installed)"
    )
    echo "$build"
}

for project in provider-cloudlet provider-bolt topology-duo; do quietly autoreconf -i "$project"; done
for compiler in gcc clang; do
    command -v $compiler >/dev/null || { skip_part "$compiler (apt-get install $compiler)"; continue; }
    for project in provider-cloudlet provider-bolt topology-duo; do
        plain $project $compiler -std=gnu11
        autotools $project $compiler
    done
done
for compiler in g++ clang++; do
    command -v $compiler >/dev/null || { skip_part "$compiler"; continue; }
    plain provider-cloudlet $compiler "-x c++ -std=gnu++20 -Wno-missing-field-initializers"
done

# The driver in Python finds its module.
quietly make -C provider-acme check
for test in check plan; do grep -q "^PASS: tests/$test.sh" "$work/log" || fail "provider-acme: $test.sh did not pass: $(cat "$work/log")"; done

# The topology postgres needs nothing of the tree but its own folder, plugins/common/postgresql and the nodes' scripts.
mkdir -m 700 postgres
cp "$srcdir"/plugins/topologies/postgres/*.[ch] postgres
mkdir -p postgres/plugins/common/postgresql
cp "$srcdir"/plugins/common/postgresql/*.[ch] postgres/plugins/common/postgresql
rm -f postgres/*.*.c # what a build in the tree has generated
# embed DECLARATOR FILE
embed() { sed -e 's/[\\"]/\\&/g; s/.*/"&\\n"/' -e "1i const char $1 =" -e '$a ;' "$srcdir/$2"; }
{
    embed '*const postgres_description' plugins/topologies/postgres/postgres.json
    embed 'script_postgresql_launcher[]' node/postgresql/launcher.py
    embed 'script_postgresql_steps[]' node/postgresql/steps.py
    embed 'script_postgresql_adopting_launcher[]' node/postgresql/adopting_launcher.py
    embed 'script_fetch_launcher[]' node/postgresql/fetch_launcher.py
    embed 'script_loader[]' node/postgresql/loader.py
    embed 'script_install_postgresql[]' node/scripts/install_postgresql.sh
} >postgres/texts.c
# shellcheck disable=SC2046 # words on purpose
${CC:-cc} "$C_STANDARD" -Wall -Wextra -Werror -fPIC -fvisibility=hidden -shared -Wl,-z,defs postgres/*.c \
    -Ipostgres postgres/plugins/common/postgresql/*.c $(pkg-config --cflags --libs memories-kit) -o postgres/topology-postgres.so
quietly memories-plugin check postgres/topology-postgres.so

# A plugin that uses Jansson.
. "$srcdir/tests/kit/jansson/plugin.sh"
if has_jansson; then try_jansson_plugin; else skip_part "Jansson (apt-get install libjansson-dev)"; fi

# Consensus on machines in memory. A path without memories' own plugins is told with them.
cloudlet=$(dirname "$(find "$work" -name provider-cloudlet.so -path '*plain*' | sed -n 1p)")
MEMORIES_PLUGIN_PATH=$cloudlet memories plan "$srcdir/examples/consensus.yaml" --provider cloudlet 2>"$work/out" || true
grep -q "the plugin is in $plugindir, .*: export MEMORIES_PLUGIN_PATH=$cloudlet:$plugindir\$" "$work/out" || fail "$(cat "$work/out")"
MEMORIES_PLUGIN_PATH=$cloudlet:$plugindir
export MEMORIES_PLUGIN_PATH
libdir=$(pkg-config --variable=libdir memories-core)
# shellcheck disable=SC2046 # words on purpose
${CC:-cc} -std=gnu17 -Wall -Wextra -Werror "$srcdir/tests/kit/life.c" $(pkg-config --cflags --libs memories-core) \
    -Wl,-rpath,"$libdir" -o "$work/life"
"$work/life" "$srcdir/examples/consensus.yaml" cloudlet 3 || fail "consensus on cloudlet"

# The topology on this machine.
MEMORIES_PLUGIN_PATH=$(dirname "$(find "$work" -name topology-duo.so -path '*plain*' | sed -n 1p)"):$plugindir
memories deploy topology-duo/example.yaml --name pair || fail "duo on local"
memories status pair | tee "$work/out"
grep -q '^Status: running' "$work/out" || fail "the pair does not run"
[ "$(grep -c ' yes ' "$work/out")" = 3 ] || fail "not all are healthy"
memories action pair disk | finds '^Node3: [0-9.]*K'
memories delete pair
equal "$(memories list --json)" '[]'
