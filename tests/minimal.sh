#!/bin/sh
# minimal.sh - the minimal build of docs/sdk/building.md needs no further library, works, and refuses what needs an omitted part
#
# To be cheap, it takes over the objects of this build. `make fresh-minimal` builds from nothing, in a bare Debian.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/first_pages.sh"
. "$srcdir/tests/second_build.sh"

# ---- Wrong switches ----

expect 1 "$srcdir/configure" --with-plugins=local,standalon
contains "$err" '"standalon" is not a plugin of memories; list some of aws,azure,'
expect 1 "$srcdir/configure" --with-plugins=,
contains "$err" 'the list is empty'
expect 1 "$srcdir/configure" --enable-server=maybe
contains "$err" '--enable-server takes yes or no'

# ---- The libraries that configure looks for, and what make and `make check` compile ----

switches=$(sed -n 's,^\.\./configure ,,p' "$srcdir/docs/sdk/building.md")
# shellcheck disable=SC2086 # a list of words
expect 0 "$srcdir/configure" $switches --prefix="$prefix" CFLAGS=-O0
equal "$(echo "$out" | sed -n 's/^checking for \(.*\) >= .*/\1/p' | words)" 'check json-c libcrypto libcurl sqlite3 yaml-0.1'
lacks -E 'checking for .*(stemmer|utf8proc|microhttpd)' config.log

build -n V=1 for-tests programs='$(check_PROGRAMS)' >"$test_dir/commands"
finds -e ' -o core/libmemories-core.la' "$test_dir/commands"
# The kit has the objects of ssh, for machine drivers.
omitted='agent|server|common/service|node/(acme|ingress)|plugins/[a-z]*/(cloud|aws|azure|gcp|consensus|postgres|swarmed)'
equal "$(matching -oE -e " -o ($omitted)/[^ ]*" "$test_dir/commands")" ''

# ---- Building and installing ----

copy_objects cli common core operations plugins sdk
expect 0 build -s install
equal "$(find "$prefix/bin" "$prefix/lib/memories" -type f -printf '%f\n' | words)" \
    'memories memories-plugin omitted provider-local.so topology-standalone.so'

expect 0 build -s dist-topology-consensus
tar -tf memories-topology-consensus-*.tar.xz | finds '/consensus/status\.c$'

# The tarball is complete. That test skips outside of a checkout.
env builddir="$test_dir/build" sh "$srcdir/tests/tarball.sh" || [ $? = 77 ]

echo '{topology: standalone, provider: local, config: {isolation: process, server: {}}}' >"$test_dir/server.yaml"
expect 0 memories deploy "$test_dir/server.yaml" --name complete
expect 0 memories backup complete "$test_dir/complete.backup"

use_installation

# ---- What needs an omitted part ----

cd "$test_dir"
write() { printf 'topology: %s\nprovider: %s\nconfig: %s\n' "$@" >site.yaml; }
# refused PART COMMAND…
refused() {
    part=$1
    shift
    if memories "$@" >"$test_dir/output" 2>&1; then
        fail "memories $* works without $part"
    fi
    contains "$(tr -s ' \n' ' ' <"$test_dir/output")" "memories was built without $part"
}
# refused_at_first PART TOPOLOGY PROVIDER CONFIG
refused_at_first() {
    write "$2" "$3" "$4"
    for verb in validate plan deploy; do refused "$1" $verb site.yaml; done
    equal "$(memories list --json)" '[]'
}
server='the Memories Server (--disable-server)' gateway='the node gateway (--disable-gateway)' agent='the agent (--disable-agent)'
idle='workload: {command: [sleep, infinity]}'
web='workload: {services: {web: sleep infinity}}, network: {load_balancer: true}'

# The server of a complete installation is not stopped by a command that could not start it again.
refused "$server" rotate complete
refused "$server" restart complete
refused "$server" restore complete complete.backup --yes
refused "$server" backup complete second.backup
expect 0 memories show complete
contains "$out" 'Status: running'
expect 0 memories stop complete
contains "$err" '(--disable-server)'
refused "$server" start complete
expect 0 memories delete complete

# All missing parts are named at once.
write standalone local '{server: {}, network: {load_balancer: true}, healing: true}'
for missing in "$server" "$gateway" "$agent"; do refused "$missing" validate site.yaml; done

refused "$agent" agent --link
refused_at_first "$server" standalone local '{}'
refused_at_first "$server" standalone local '{server: {}}'
refused_at_first "$gateway" standalone local "{$web}"
refused_at_first "$agent" standalone local "{$idle, backup: {every: 1h, to: backups}}"
refused_at_first 'the topology consensus (--with-plugins)' consensus local '{}'
refused_at_first 'the provider ssh (--with-plugins)' standalone ssh '{}'
for missing in 'the topology consensus' 'the provider ssh'; do refused_at_first "$missing" consensus ssh '{}'; done

write standalone local "{$idle, healing: false, logging: {retention_days: 3}}"
warning="no agent is running, but the agent is needed for \`logging.retention_days\`; memories was built without $agent"
expect 0 memories deploy site.yaml --name idle
contains "$err" "$warning"
expect 0 memories status idle --json
contains "$out" "$warning"
before=$(memories export idle)
refused "$agent" update idle --set healing=true
write standalone local "{$web}"
refused "$gateway" update idle site.yaml
equal "$(memories export idle)" "$before"
expect 0 memories delete idle

# ---- The first pages for programmers ----

follow_first_plugin
follow_first_program
follow_cmake_and_meson

cd "$test_dir"

# Plugins that are installed separately work, and know what the installation lacks.
for name in consensus swarmed; do
    install -m 644 "$builddir/plugins/topologies/$name/.libs/topology-$name.so" "$prefix/lib/memories/plugins-1"
done
write consensus local '{}'
expect 0 memories validate site.yaml
write swarmed local '{services: [{name: shop, image: shop, ports: [{published: 8080, target: 80}]}], network: {load_balancer: true}}'
refused "$gateway" validate site.yaml
