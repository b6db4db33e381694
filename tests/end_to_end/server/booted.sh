#!/bin/sh
# booted.sh - the server on machines that boot as a cloud's do: under systemd, with accounts, and HAProxy from their packages
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/sources.sh"

[ "$(id -u)" -eq 0 ] || skip "not root"
command -v systemd-nspawn >/dev/null || skip "systemd-nspawn is not installed (apt-get install systemd-container)"
can_isolate || skip "nodes can't have namespaces here: $why_not"
machine_root

cd "$test_dir" || exit 1
write_map Ann
# life NAME CONFIGURATION
life() {
    echo "$2" >"$1.yaml"
    expect 0 memories deploy "$1.yaml" --name "$1" --set isolation=machine --set update.watch_s=0
    case $err in *warning*) fail "$err" ;; esac
    connect "$1"
    remember hail 'Hail on the maize'
    equal "$(memories exec "$1" --node node1 -- sh -c 'systemctl is-enabled haproxy.service || true')" disabled
    [ "$(memories exec "$1" --node node1 -- ps -o uid= -C haproxy)" -ne 0 ] || fail "HAProxy runs as root"

    expect 0 memories backup "$1" "$1.backup"
    remember frost 'Frost on the maize'
    expect 0 memories restore "$1" "$1.backup" --yes
    recalls maize hail

    expect 0 memories update "$1" --set 'server.gateway.tokens=[{name: agent}]'
    expect 0 memories update "$1" --set 'server.sources=[{name: parcels, kind: vector, path: parcels.geojson}]'
    expect 0 memories stop "$1"
    expect 0 memories start "$1"
    case $err in *warning*) fail "$err" ;; esac
    connect "$1"
    token=$MEMORIES_SERVER_TOKEN_AGENT recalls maize hail
    token=
    owner_is Ann
    [ "$(memories exec "$1" --node node1 -- sh -c 'ps -o uid= -p $(pgrep -f "[w]orker/settings.json")')" -ne 0 ] ||
        fail "the worker runs as root"
    # It may not read some of them, and finds no key in the others.
    expect 2 memories exec "$1" --node node1 -- setpriv --reuid memories-memories-worker --regid memories --clear-groups \
        grep -rlI 'PRIVATE KEY' /etc/memories/server /etc/memories/tls /etc/memories/shipping/private
    equal "$out" ""
    contains "$err" "Permission denied"
    expect 0 memories delete "$1"
}

life one '{topology: standalone, provider: local, config: {}}'
life two '{topology: consensus, provider: local, config: {consensus: {min_nodes: 2}, server: {}}}'
