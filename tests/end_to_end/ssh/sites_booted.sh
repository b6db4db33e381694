#!/bin/sh
# sites_booted.sh - domains of several deployments on one host: their lives under load, and the faults of the router
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme.sh"
. "$srcdir/tests/end_to_end/lib/router.sh"

need_acme
start_host shop.test blog.test www.blog.test
start_acme 10.0.0.1
for site in shop.test blog.test www.blog.test; do set_records a $site "$host"; done
export CURL_CA_BUNDLE="$acme_trusted"
acme="acme: {directory: '$acme_directory', root: '$acme_root', resolver: '$acme_resolver'}"
elsewhere() { MEMORIES_STATE_DIR=$test_dir/elsewhere memories "$@"; }
both_serve() { serves shop.test shop && serves blog.test blog; }

echo "a foreign program and a plain port are in the way"
application blog 8090 "domain: blog.test, $acme"
on_host 1 systemd-run --quiet --unit owners python3 -m http.server --directory /mnt 80
wait_until 30 plain_status "http://$host" >/dev/null
expect 1 elsewhere plan blog.yaml
contains "$err" "port 80/tcp is taken by python3 (owners.service); websites need this port"
on_host 1 systemctl stop owners
application shop 8080 'load_balancer: {ports: [{port: 443, to: 8080}]}'
cp shop.yaml plain.yaml
expect 0 memories deploy plain.yaml
expect 1 elsewhere plan blog.yaml
contains "$err" "port 443/tcp belongs to the deployment "

echo "the plain port becomes a domain"
application shop 8080 "domain: shop.test, $acme"
expect 0 memories update shop shop.yaml
wait_until 150 serves shop.test shop

echo "the life of a neighbour from another state directory"
begin_load https://shop.test --authority "$acme_trusted"
expect 0 elsewhere deploy blog.yaml
wait_until 150 serves blog.test blog
pid=$(on_host 1 pgrep -f "'[8]090 blog'")
application blog 8090 "sites: [{names: [blog.test, www.blog.test], to: 8090}], $acme"
expect 0 elsewhere update blog blog.yaml
wait_until 150 serves www.blog.test blog
equal "$(on_host 1 pgrep -f "'[8]090 blog'")" "$pid"
expect 0 elsewhere stop blog
equal "$(plain_status http://blog.test)" 503
expect 1 memories update shop --set network.domain=blog.test
contains "$err" "the domain name blog.test belongs to the deployment "
expect 1 memories update shop plain.yaml
contains "$err" "port 443/tcp serves the websites of the deployment "
expect 0 elsewhere start blog
both_serve
nothing_lost "a neighbour is deployed, gets a name, stops and starts; $(acme_orders) orders"

echo "a killed router comes back, and heal mends one that is off or hangs"
on_host 1 systemctl kill --signal KILL memories_router
wait_until 30 both_serve
# mends FAULT WORDS
mends() {
    on_host 1 "systemctl $1 memories_router"
    expect 0 memories status shop
    contains "$out" degraded
    contains "$out" "ports 80 and 443 among the deployments on admin@host1 $2"
    expect 0 memories heal shop
    both_serve
}
mends stop 'does not run'
mends 'kill --signal STOP' 'does not answer'

echo "a power cut"
host_cut_power 1
host_boot 1
wait_until 120 both_serve
begin_load https://shop.test --authority "$acme_trusted"
expect 0 elsewhere delete blog
nothing_lost "a neighbour is deleted; $(acme_orders) orders"
equal "$(acme_orders)" 3

echo "the last domain becomes a plain port again"
expect 0 memories update shop plain.yaml
equal "$(plain_status "http://$host:443")" 200
expect 2 on_host 1 getent passwd memories_router
