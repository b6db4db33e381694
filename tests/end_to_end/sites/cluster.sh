#!/bin/sh
# cluster.sh - a balanced cluster's site loses no request or note while its nodes change, and orders only for new keys
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/sites.sh"
. "$srcdir/tests/end_to_end/lib/load_notes.sh"

for program in etcd jq; do command -v $program >/dev/null || skip "$program is not installed"; done
prepare_sites
echo "{topology: consensus, provider: local, name: three, config: {isolation: process, update: {watch_s: 0}, server: {},
       network: {load_balancer: true, domain: notes.test, acme: $acme}}}" >three.yaml
expect 0 memories deploy three.yaml
point_at three notes.test
contains "$out" "DNS Record: notes.test A $address"

# The end of the certificate that ends first.
valid_until() { memories status three --json | jq -er '.sites[0] | select(.status == "valid") | .valid_until'; }
wait_until 150 valid_until
connect three
equal "$MEMORIES_ENDPOINT" https://notes.test
# shellcheck disable=SC2034 # for load_notes.sh
MEMORIES_SERVER_URL=$MEMORIES_ENDPOINT MEMORIES_CA_CERTIFICATE=$acme_trusted

# costs ORDERS WHAT COMMAND…
costs() {
    orders=$1 case=$2 before=$(acme_orders)
    shift 2
    no_note_lost_by "$case" 0 "$@"
    equal "$case: $(($(acme_orders) - before))" "$case: $orders"
    echo "orders: $case: $orders"
}
is_renewed() { until=$(valid_until) && [ "$until" != "$1" ]; }
rotate() { former=$(valid_until) && memories rotate three "$@" && wait_until 200 is_renewed "$former"; }

costs 0 "first member replaced" memories heal three --node node1 --yes
costs 0 "scale out" memories update three --set consensus.min_nodes=4
costs 0 "scale in" memories update three --set consensus.min_nodes=3
costs 0 restart memories restart three
costs 1 rotate rotate
costs 1 "rotate --ca" rotate --ca
equal "$(acme_orders)" 3
expect 0 memories delete three
