#!/bin/sh
# plugins_doc.sh - docs/sdk/first-plugin.md and plugins.md do what they say: examples are compiled, commands typed, their output compared
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/guide.sh"
for tool in make pkg-config; do
    command -v $tool >/dev/null || skip "$tool is not installed"
done
[ -x "$builddir/server/memories-server" ] || skip "the build has no memories-server"
unset MAKEFLAGS MFLAGS MAKEOVERRIDES # these speak of the make that runs this test

# As if it were installed: one directory with every plugin, and pkg-config knows it.
plugins=$test_dir/plugins
mkdir -m 700 "$plugins" "$test_dir/pkgconfig" "$test_dir/work"
for directory in $(plugin_directories); do
    case $directory in "$builddir"/plugins/*) cp "$directory"/*-*.so "$plugins" ;; esac
done
sed "s|^plugindir=.*|plugindir=$plugins|" "$builddir/core/memories-core-uninstalled.pc" >"$test_dir/pkgconfig/memories-core.pc"
cp "$builddir/core/memories-kit-uninstalled.pc" "$test_dir/pkgconfig"
export PKG_CONFIG_PATH="$test_dir/pkgconfig${PKG_CONFIG_PATH:+:$PKG_CONFIG_PATH}" MEMORIES_TEMPLATE_DIR="$srcdir/sdk/templates"
pkg-config --exists json-c || skip "pkg-config does not find json-c"

cp "$srcdir"/examples/plugins/*.c "$test_dir/work"
follow_guide docs/sdk/first-plugin.md 8
follow_page docs/sdk/plugins.md 24
equal "$(memories list --json)" '[]'
[ ! -e "$MEMORIES_STATE_DIR/paper" ] || equal "$(ls "$MEMORIES_STATE_DIR/paper")" ''

# Whatever call fails, and however: two machines, then none.
for fault in create:1:transient create:1:capacity create:1:transient:after read:1:throttled destroy:1:transient; do
    expect 0 memories deploy pair.yaml --provider paper --name doc --json --fault "paper:$fault"
    contains "$out" '"status":"running"'
    equal "$(find "$MEMORIES_STATE_DIR/paper" -type f | wc -l)" 2
    expect 0 memories delete doc --json --fault "paper:$fault"
    equal "$(find "$MEMORIES_STATE_DIR/paper" -type f | wc -l)" 0
done
