#!/bin/sh
# check.sh - the plugin keeps the rules of memories/plugin.h; see memories-plugin(1)
: "${MEMORIES_PLUGIN_TOOL:=memories-plugin}"
command -v "$MEMORIES_PLUGIN_TOOL" >/dev/null || { echo "skipped: memories-plugin is not installed"; exit 77; }
"$MEMORIES_PLUGIN_TOOL" check --config "${srcdir:-.}/example.yaml" "$PLUGIN"
status=$?
# 3: nothing is wrong, and some cases could not be tried. That makes it a skipped test.
[ $status -ne 3 ] || status=77
exit $status
