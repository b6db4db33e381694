#!/bin/sh
# With the node's own resolver, gateways find their peers by a name, and look past its cache. Sites don't block each other.
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme_gateways.sh"
[ -e /etc/resolv.conf ] || skip "there is no /etc/resolv.conf to cover"
prepare_site 7776000
printf 'nameserver %s\n' 127.0.0.52 127.0.0.53 >"$test_dir/resolv.conf" # the first one stays dead
mount --bind "$test_dir/resolv.conf" /etc/resolv.conf
for name in shop.test www.shop.test balancer.test; do set_records a $name $front; done

edit='del(.acme.resolver) | .acme.peers = ["gateways.test:8436"]
    | .sites.routes += [.sites.routes[0] + {names: ["own.test", "*.own.test"], certificate: .sites.default_certificate}]'
for names in unknown.test host.shop.test balancer.test; do
    configure 1
    edit="$edit | .sites.routes += [.sites.routes[0] + {names: [\"$names\"]}]
        | .acme.certificates += $(jq '.acme.certificates[:1]' "$test_dir/1/settings")"
done
names='shop.test www.shop.test'
each launch_gateway
each await_problem dns "the DNS server 127.0.0.52 port 53 does not respond or returns an error for shop.test"

in_background python3 "$srcdir/tests/end_to_end/sites/stale_dns.py"
each await_certificate
names=balancer.test
each await_certificate
for names in unknown.test host.shop.test; do each await_problem dns "$names has no A record"; done
equal "$(acme_certificates)" 2

names='own.test *.own.test'
end=$(date +%s -d "$(openssl x509 -in "$acme_root" -noout -enddate | cut -d = -f 2)")
certificate_is 1 ".own and .not_after == $end and .next_try == null"
