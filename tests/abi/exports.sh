#!/bin/sh
# exports.sh - the library shows what its headers declare and nothing else; a plugin shows its entry point and nothing else
#
# symbols.list is the third witness: a name may be added to it, and never taken away.
. "$srcdir/tests/assert.sh"
set -u
work=$test_dir
failed=0
differ() {
    echo "$1:"
    diff "$2" "$3" && return
    failed=1
}

LC_ALL=C
export LC_ALL
exports() {
    ${NM:-nm} -D --defined-only "$1" | awk '$2 != "A" { sub(/@.*/, "", $3); print $3 }' | sort
}

grep -v '^#' "$srcdir/tests/abi/symbols.list" | sort > "$work/list"
# Declarations may be broken over lines.
cat "$srcdir"/include/memories/*.h | sed -e 's,/\*.*\*/,,' | tr '\n' ' ' | tr ';' '\n' |
    sed -n 's/.*MEMORIES_API [^(]*[ *]\(memories_[a-z0-9_]*\)(.*/\1/p' | sort > "$work/header"
exports "$builddir/core/.libs/libmemories-core.so" > "$work/library"
differ "symbols.list against the headers" "$work/list" "$work/header"
differ "symbols.list against libmemories-core.so" "$work/list" "$work/library"

readelf -d "$builddir/core/.libs/libmemories-core.so" | finds 'FLAGS_1.*NODELETE' ||
    { echo "dlclose would unmap libmemories-core under its plugins"; failed=1; }

# debian/rules runs this without having built the tests' plugins.
set -- "$builddir/plugins"
[ ! -d "$builddir/tests/plugins" ] || set -- "$@" "$builddir/tests/plugins"
for plugin in $(find "$@" -path '*/.libs/*' \( -name 'provider-*.so' -o -name 'topology-*.so' \)); do
    echo "$(basename "$plugin" .so | tr -c 'a-zA-Z0-9\n' '_')_LTX_memories_plugin_query" > "$work/expected"
    exports "$plugin" > "$work/found"
    differ "$plugin" "$work/expected" "$work/found"
    readelf -d "$plugin" > "$work/dynamic"
    # Requests to AWS, and those for tokens of other clouds, are signed by the provider itself; etcd's snapshots have a digest,
    # and a swarm's files are named after theirs.
    case $plugin in */topology-consensus.so | */topology-swarmed.so | */provider-aws.so | */provider-azure.so | */provider-gcp.so) own=libcrypto ;; *) own=nothing ;; esac
    if grep NEEDED "$work/dynamic" | grep -v "$own" | grep -E 'libmemories|libcurl|libltdl|libsqlite|libcrypto'; then
        echo "$plugin links what only the core may"
        failed=1
    fi
    grep -q 'FLAGS_1.*NOW.*NODELETE' "$work/dynamic" || { echo "$plugin is not linked with -z now -z nodelete"; failed=1; }
done
exit $failed
