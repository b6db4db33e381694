#!/bin/sh
# swarm.sh - a swarm's site behind a balancer: its certificate is renewed, and outlives changes without another order
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/sites.sh"
. "$srcdir/tests/end_to_end/lib/load_swarm.sh"
[ "$(id -u)" -eq 0 ] || skip "not root"
need_swarm
[ -f "$MEMORIES_IMAGE_DIR/memories-gateway.tar" ] || skip "lego was not installed when the images were built"
prepare_sites "$@"
build_shop_image

cat >swarm.yaml <<END
topology: swarmed
provider: local
config:
  swarm: {manager_nodes: 1, worker_nodes: 1}
  update: {watch_s: 0}
  network: {domain: shop.test, acme: $acme, load_balancer: {ports: []}}
  services: [$(shop_service shop v1 2 80)]
END
nodes() { pick '" ".join(r["outputs"]["address"] for r in d["resources"] if r.get("node"))' "$(memories show swarm --json)"; }
# each_has ROOT - each gateway shows a certificate of this authority
each_has() { for gateway in $gateways; do site_curl shop.test "$gateway" / --cacert "$1" -o /dev/null || return 1; done; }
# costs_nothing WHAT COMMAND… - neither a request nor an order
costs_nothing() {
    what=$1
    shift
    under_load "$what" https://shop.test/ expect 0 "$@"
    gateways=$(nodes)
    each_has second.pem
    equal "$what: $(acme_orders) orders" "$what: 2 orders"
}
site_authority=$acme_trusted

echo "the first certificate, of two minutes"
stop_authority
start_authority 120
deploy_swarm swarm.yaml
route_to_authority
equal "$(acme_orders)" 0
gateways=$(nodes)
point_at swarm shop.test
wait_until 150 each_has "$acme_trusted"
equal "$(acme_orders)" 1

echo "the second one, of 90 days, comes while no command runs"
stop_authority
known=$(wc -l <"$acme_trusted")
start_authority 7776000
sed "1,${known}d" "$acme_trusted" >second.pem
costs_nothing renewal wait_until 150 each_has second.pem
holds '[site["status"] for site in d["sites"]] == ["valid"]' status

first=$(containers memories-gateway)
costs_nothing "new version" memories update swarm --set 'services[0].command[3]=v2'
contains "$(site_curl shop.test "$address")" v2
costs_nothing "scale up" memories scale swarm --worker-nodes 2
costs_nothing heal memories heal swarm --node worker-2 --yes
costs_nothing "scale down" memories scale swarm --worker-nodes 1
equal "$(containers memories-gateway)" "$first"
costs_nothing "new gateways" memories update swarm --set network.load_balancer.hold_s=80
different "$(containers memories-gateway)" "$first" "the gateways are the same"

echo "all gateways restart at once"
expect 0 memories stop swarm
expect 0 memories start swarm
route_to_authority
wait_until 150 each_has second.pem
equal "$(acme_orders)" 2

expect 0 memories delete swarm --yes
prints_nothing find "$test_dir" -name memories-certificates
