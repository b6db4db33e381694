#!/bin/sh
# installed_guide.sh - the commands of docs/sdk/first-plugin.md and plugins.md work with nothing but the installed package
# shellcheck disable=SC2154 # the directories: of installcheck-guide in Makefile.am
. "$srcdir/tests/assert.sh"
. "$srcdir/tests/end_to_end/lib/guide.sh"
umask 022
unset MEMORIES_PLUGIN_PATH MEMORIES_LIBEXEC_DIR MEMORIES_IMAGE_DIR MEMORIES_TEMPLATE_DIR MEMORIES_PLUGIN_TOOL
unset CC MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES
export MEMORIES_STATE_DIR="$test_dir/state" PKG_CONFIG_PATH="$pkgconfigdir${PKG_CONFIG_PATH:+:$PKG_CONFIG_PATH}"
export PATH="$bindir:$PATH" LC_ALL=C.UTF-8
export DEB_BUILD_OPTIONS=nocheck # installed_kit.sh runs a project's tests
delete_nodes() { memories --quiet delete twins 2>/dev/null || :; }
at_exit delete_nodes

mkdir "$test_dir/work"
cp "$docdir"/examples/plugins/*.c "$test_dir/work"
export MEMORIES_SPACE_ENOUGH_MIB=512 # the guide shows no warning, however full this disk is
follow_guide docs/sdk/first-plugin.md 8
follow_page docs/sdk/plugins.md 22
equal "$(memories list --json)" '[]'
