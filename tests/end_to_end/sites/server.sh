#!/bin/sh
# server.sh [ISOLATION] - the Memories Server under a domain: alone, and in a cluster whose gateways share one certificate
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/sites.sh"

command -v etcd >/dev/null || skip "etcd is not installed"
prepare_sites "$@"
common="isolation: ${1:-process}, update: {watch_s: 0}, server: {}"

# serves DEPLOYMENT - a note that is written by its name is read at the operators' URL
serves() {
    route_to_authority
    point_at "$1" "$1.test"
    await_site "$1.test" /healthz
    connect "$1"
    expect 0 site_curl "$1.test" "$address" /v1/memories -H "Authorization: Bearer $MEMORIES_SERVER_TOKEN" \
        -H 'Content-Type: application/json' -d '{"memories": [{"text": "by name"}]}'
    equal "$(call GET /v1/memories)" 200
    contains "$(cat answer)" "by name"
}

echo "a standalone gets its domain by an update"
echo "{topology: standalone, provider: local, name: one, config: {$common}}" >one.yaml
expect 0 memories deploy one.yaml
expect 0 memories update one --set "network={domain: one.test, acme: $acme}"
serves one
expect 0 memories delete one

echo "a cluster"
echo "{topology: consensus, provider: local, name: three, config: {$common, network: {domain: three.test, acme: $acme}}}" >three.yaml
expect 0 memories deploy three.yaml
serves three
trusts_fallbacks() { curl -sS "http://$address:8436/status" | grep -F '"site":"three.test","targets":3,"working":3'; }
wait_until 60 trusts_fallbacks

echo "behind a balancer, its nodes restart unnoticed"
expect 0 memories update three --set network.load_balancer=true
serves three
LOAD_TOKEN=$MEMORIES_SERVER_TOKEN begin_load https://three.test/v1/memories --authority "$acme_trusted" \
    --body '{"memories": [{"text": "SERIAL"}]}' --pause 0.25
expect 0 memories restart three
nothing_lost "all gateways of a cluster restarted"
echo "orders: $(acme_orders)"
equal "$(acme_orders)" 2
expect 0 memories delete three
