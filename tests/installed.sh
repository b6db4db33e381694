#!/bin/sh
# installed.sh - the installed package works from outside: headers, pkg-config, library, plugins, helpers, program
. "$srcdir/tests/assert.sh"
set -u
work=$test_dir
unset MEMORIES_PLUGIN_PATH MEMORIES_LIBEXEC_DIR MEMORIES_IMAGE_DIR
export MEMORIES_STATE_DIR="$work/state" PKG_CONFIG_PATH="$pkgconfigdir${PKG_CONFIG_PATH:+:$PKG_CONFIG_PATH}"

for variable in plugindir abi_major abi_minor; do
    value=$(pkg-config --variable=$variable memories-core)
    [ -n "$value" ] || fail "memories-core.pc has no $variable"
done
plugindir=$(pkg-config --variable=plugindir memories-core)
for plugin in provider-local topology-standalone topology-consensus topology-postgres topology-swarmed; do
    [ -f "$plugindir/$plugin.so" ] || fail "$plugindir/$plugin.so is not installed"
done
[ -x "$pkglibexecdir/memories-plugin-host" ] || fail "$pkglibexecdir/memories-plugin-host is not installed"
[ -x "$pkglibexecdir/memories-agent" ] || fail "$pkglibexecdir/memories-agent is not installed"
for image in memories-server memories-gateway-slim; do
    [ -f "$imagedir/$image.tar" ] || fail "$imagedir/$image.tar is not installed"
done
"$imagedir/memories-gateway" --version >/dev/null || fail "$imagedir/memories-gateway does not start"
"$imagedir/memories-worker/run" --version >/dev/null || fail "$imagedir/memories-worker/run does not start the worker"
equal "$(find "$plugindir" -name '*.la')" ""
# An RPATH would outrank LD_LIBRARY_PATH.
readelf -d "$bindir/memories" | lacks -F '(RPATH)'

# Pages refer to installed pages only.
find "$docdir" -name '*.md' | while read -r page; do
    matching -oE '\]\([^):#]+[)#]' "$page" | sed 's/^..//; s/.$//' | while read -r link; do
        [ -e "$(dirname "$page")/$link" ] || fail "$page links $link, which is not installed"
    done
done
[ -e "$docdir/topologies/consensus.md" ] || fail "the topologies' pages are not installed"

libdir=$(pkg-config --variable=libdir memories-core)
# shellcheck disable=SC2046 # words on purpose
${CC:-cc} -std=c17 -Wall -Wextra -Werror "$srcdir/examples/deploy.c" $(pkg-config --cflags --libs memories-core) \
    -Wl,-rpath,"$libdir" -o "$work/deploy"
"$bindir/memories" version >/dev/null
if python3 -c 'import sys; sys.exit(sys.version_info < (3, 9))' 2>/dev/null; then
    PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$pythonpackagesdir MEMORIES_LIBRARY=$libdir/libmemories-core.so.0 python3 -c '
from memories.deployments import DeploymentManager
assert DeploymentManager().list_deployments() == []'
fi

if ! command -v etcd >/dev/null; then
    skip_rest "deploying (etcd is not installed: apt-get install etcd-server)"
fi
"$work/deploy" "$srcdir/examples/consensus.yaml" local >"$work/out" || fail "deploy.c: $(cat "$work/out")"
cat "$work/out"
for words in 'Deployment ID: consensus-local-' 'Leader Node: node' 'Follower Nodes: node' 'Status: running' 'Term: ' \
    'Committed Index: ' 'Applied Index: ' ': deleted'; do
    grep -q "$words" "$work/out" || fail "not printed: $words"
done
equal "$("$bindir/memories" list --json)" '[]'
