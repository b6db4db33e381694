#!/bin/sh
# jansson.sh - a plugin uses Jansson beside the kit as memories-kit(3) says; memories-plugin check tells of the wrong order of libraries
. "$srcdir/tests/env.sh"
. "$srcdir/tests/kit/jansson/plugin.sh"
has_jansson || skip "Jansson is not installed (apt-get install libjansson-dev)"
export PKG_CONFIG_PATH="$builddir/core"

try_jansson_plugin

expect 0 memories-plugin check --only linking "$jansson_plugin"
printf %s "$out" | lacks Jansson
build_jansson_plugin jansson memories-kit
expect 0 memories-plugin check --only linking "$jansson_plugin"
contains "$out" "the plugin is linked with Jansson before json-c"
