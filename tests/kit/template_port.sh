#!/bin/sh
# template_port.sh - a later version of a topology from memories-plugin new asks the nodes at the port that they have
. "$srcdir/tests/env.sh"
for program in jq pkg-config /usr/bin/python3; do command -v $program >/dev/null || skip "$program is not installed"; done
export MEMORIES_TEMPLATE_DIR="$srcdir/sdk/templates" PKG_CONFIG_PATH="$builddir/core"
unset MAKEFLAGS MFLAGS MAKEOVERRIDES
cd "$test_dir"
MEMORIES_PLUGIN_PATH=$test_dir/topology-c:$test_dir/topology-python:$MEMORIES_PLUGIN_PATH

build() { [ "$language" != c ] || make -s -B -C topology-c -f plain.mk CC="${CC:-cc}"; }

[ $# != 0 ] || set -- python c
for language; do
    expect 0 memories-plugin new topology "$language" --language "$language"
    build
    expect 0 memories deploy "topology-$language/example.yaml" --name notes --set members=1 --set isolation=process

    source=$(grep -rlE '^(#define PORT|PORT =) 7400$' "topology-$language")
    sed -i 's/ 7400$/ 7401/' "$source"
    build
    equal "$(memories status notes --json | jq -r .status)" running
    memories env notes | finds 'NOTES_URL=.*:7400/'
    expect 0 memories delete notes --yes
done
