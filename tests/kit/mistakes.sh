#!/bin/sh
# mistakes.sh - memories-plugin check finds each mistake of mistakes.txt, and names the rule that it breaks
. "$srcdir/tests/env.sh"
command -v pkg-config >/dev/null || skip "pkg-config is not installed"
command -v python3 >/dev/null || skip "python3 is not installed"
MEMORIES_TEMPLATE_DIR=$srcdir/sdk/templates PKG_CONFIG_PATH=$builddir/core
export MEMORIES_TEMPLATE_DIR PKG_CONFIG_PATH
cd "$test_dir"

memories-plugin new provider planted >/dev/null
cp provider-planted/*.[ch] .
sed s/duo/planted/g "$srcdir/tests/kit/duo/topology.c" >topology.c
cp "$srcdir"/examples/plugins/*.c .
export PLACE_PLUGIN="$builddir/tests/plugins/place/.libs/provider-jar.so"
python3 "$srcdir/tests/kit/mistakes.py" "$srcdir/tests/kit/mistakes.txt" "$srcdir/docs/sdk/plugins.md"
