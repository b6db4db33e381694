#!/bin/sh
# named_addresses.sh - on each simulated cloud, an update keeps an address until the sites' names have left it. That the sites
# answer there meanwhile is shown by */balancer_booted.sh.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
command -v openssl >/dev/null || skip "openssl is not installed"
cloud_alone
own_names

update() { expect "${code:-0}" "$cloud_program" update --no-wait shop "$@"; }
# held KEY: the address that this resource has, if it exists
held() {
    pick "''.join(one['outputs'].get('public_ip') or one['outputs']['address'] for one in d['resources'] if one['key'] == '$1')" \
        "$(memories show shop --json)"
}
# A balancer may have a name in place of an address.
point_at() {
    case $1 in
    *[a-z]*) names_are "192.0.2.7 $1" "192.0.2.7 shop.test" ;;
    *) names_are "$1 shop.test" ;;
    esac
}
deployed() {
    echo "{topology: standalone, provider: $cloud_name, config: {region: $cloud_region, network: {domain: shop.test, $1},
        workload: {command: [shop], ports: [8080]}}}" >"$test_dir/shop.yaml"
    cloud_deploy 0 shop
}

turns_balancer_on_and_off() {
    deployed ''
    node=$(held address/node1)
    point_at "$node"
    expect 0 memories plan --deployment shop --set network.load_balancer=true
    contains "$err" "$node is kept, because a DNS record points to it: move the DNS record of shop.test to the load balancer's address"
    printf '%s\n' "$out" | lacks "delete address/node1"
    update --set network.load_balancer=true
    balancer=$(held balancer)
    contains "$err" "move the DNS record of shop.test to $balancer;"
    contains "$(memories status shop 2>&1)" "$node is kept, because a DNS record points to it: move the DNS record of shop.test to $balancer;"

    names_are_unknown
    update
    contains "$err" "$node is kept, because the DNS lookup failed, so a record may still point to"
    point_at "$balancer"
    expect 0 "$cloud_program" resume --no-wait shop
    contains "$err" "$node is kept"
    equal "$(held address/node1)" "$node"
    update
    echo "$err" | lacks "is kept"
    [ "$cloud_name" = azure ] || equal "$(held address/node1)" "" # there a node always has one

    update --set network.load_balancer=false
    node=$(held address/node1)
    contains "$err" "$balancer is kept, because a DNS record points to it: move the DNS record of shop.test to $node;"
    equal "$(held balancer)" "$balancer"
    point_at "$node"
    update
    equal "$(held balancer) $(held address/node1)" " $node"
}

for cloud in gcp azure aws; do
    "start_$cloud"
    turns_balancer_on_and_off
    [ $cloud = aws ] || cloud_gone shop
done

echo "an address that has no successor beside it"
update --set network.static_ips=false
contains "$err" "$node is kept, because a DNS record points to it: remove the DNS record of shop.test, because"
echo "one of a node that is no site any more"
update --set network.static_ips=null --set network.domain=null
contains "$err" "remove the DNS record of shop.test, or point it elsewhere"
equal "$(held address/node1)" "$node"
echo "the configuration can give it up"
update --set network.keep_named_addresses=false
equal "$(held address/node1)" ""
cloud_gone shop

echo "a balancer that is to be replaced"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ca -keyout "$test_dir/ca.key" -out "$test_dir/ca.pem" 2>/dev/null
deployed 'load_balancer: true, acme: {directory: "https://ca.test/directory", root: ./ca.pem}' # an internal one needs that
balancer=$(held balancer)
point_at "$balancer"
update --set 'network.load_balancer={internal: true}'
contains "$err" "$balancer is kept"
equal "$(held balancer)" "$balancer"
echo "one that has nothing left to serve"
update --set network.load_balancer=null --set network.domain=null
equal "$(held balancer)" "$balancer"
echo "delete releases what is kept"
cloud_gone shop

echo "a name without a record keeps nothing"
deployed ''
names_are
update --set network.static_ips=false
equal "$(held address/node1)" ""
cloud_gone shop
