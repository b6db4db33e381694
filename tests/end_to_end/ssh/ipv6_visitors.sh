#!/bin/sh
# ipv6_visitors.sh - sites and balanced ports of a host with IPv4 and IPv6 answer in both, and know their visitors
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme.sh"
. "$srcdir/tests/end_to_end/lib/router.sh"

need_acme
need_ipv6
start_host shop.test blog.test
public=2001:db8::11
for address in 2001:db8::1 2001:db8::2; do ip address add $address/64 dev hosts nodad; done
on_host 1 "ip address add $public/64 dev eth0 nodad && ip route add default via fd00::1 && echo 1 >/proc/sys/net/ipv6/bindv6only"
start_acme 10.0.0.1
export CURL_CA_BUNDLE="$acme_trusted"
acme="acme: {directory: '$acme_directory', root: '$acme_root', resolver: '$acme_resolver'}"

# serves_ipv6 NAME WORD CLIENT
serves_ipv6() {
    [ "$(curl -s -m 30 --interface "$3" --resolve "$1:443:[$public]" "https://$1" | cut -d ' ' -f 1,3)" = "$2 $3" ]
}
status_has() { memories status "$1" 2>&1 | tr -s ' \n' ' ' | finds -F "$2"; }
checks_are() { equal "$(memories status shop --json | jq -c '[.status, .address_checks[].result]')" "$1"; }
mend() { on_host 1 sh /var/lib/memories.guests/memories_router/script mend none; }

echo "both records are advised, and an AAAA record that leads elsewhere is named"
set_records a shop.test "$host"
set_records aaaa shop.test 2001:db8::1
application shop 8080 "domain: shop.test, $acme"
expect 0 memories deploy shop.yaml --json
contains "$(echo "$out" | tr -d ' \n')" "\"type\":\"A\",\"value\":\"$host\"},{\"name\":\"shop.test\",\"type\":\"AAAA\",\"value\":\"$public\"}"
equal "$(echo "$out" | jq -r .status)" running
checks_are '["running","ok","ok"]'
wait_until 60 status_has shop "has an AAAA record for 2001:db8::1, whose port 80 does not respond to the node"
set_records aaaa shop.test $public
wait_until 150 serves shop.test shop
serves_ipv6 shop.test shop 2001:db8::1
equal "$(plain_status -H 'Host: shop.test' "http://[$public]")" 308
equal "$(plain_status "http://[$public]")" 404

echo "status tries the address of the AAAA record too"
cp names names_without_aaaa
echo "$public shop.test" >>names
checks_are '["running","ok","ok","ok","ok"]'
on_host 1 "nft 'add table ip6 owner; add chain ip6 owner in { type filter hook input priority 0; }
    add rule ip6 owner in tcp dport 443 reject with tcp reset'"
status_has shop "visitors can't reach shop.test at [$public]:443"
ip route add unreachable $public/128
checks_are '["running","ok","unchecked","ok","unchecked"]'
ip route delete unreachable $public/128
on_host 1 nft delete table ip6 owner
cat names_without_aaaa >names

echo "a neighbour with only an AAAA record, whose rules hold in each family by itself"
begin_load https://shop.test --authority "$acme_trusted"
set_records aaaa blog.test $public
only() { application blog 8090 "domain: blog.test, $acme, security: {rules: [{name: office, protocol: tcp, ports: ['443'], source_ranges: [$1]}]}"; }
only 2001:db8::1/128
expect 0 memories deploy blog.yaml
wait_until 150 serves_ipv6 blog.test blog 2001:db8::1
expect 1 serves_ipv6 blog.test blog 2001:db8::2
serves_ipv6 shop.test shop 2001:db8::2
only '"::/0"'
expect 0 memories update blog blog.yaml
serves_ipv6 blog.test blog 2001:db8::2
expect 1 serves blog.test blog
only 10.0.0.1/32
expect 0 memories update blog blog.yaml
serves blog.test blog
expect 1 serves_ipv6 blog.test blog 2001:db8::1
expect 0 memories delete blog
nothing_lost "a neighbour comes, changes its rules and goes; $(acme_orders) orders"

echo "a balanced port, which is also the program's own"
application plain 8070 'load_balancer: {ports: [{port: 8070, protocol: http}, {port: 8071, to: 8070}]}'
expect 0 memories deploy plain.yaml
for port in 8070 8071; do
    equal "$(curl -s -m 30 "http://$host:$port" | cut -d ' ' -f 3)" 10.0.0.1
    equal "$(curl -s -m 30 --interface 2001:db8::2 "http://[$public]:$port" | cut -d ' ' -f 3)" 2001:db8::2
done

echo "a program that has port 80 for IPv6 costs nothing else"
on_host 1 systemctl stop memories_router
on_host 1 "systemd-run --quiet --unit owners python3 -c 'import signal, socket
held = socket.create_server((\"::\", 80), family=socket.AF_INET6); signal.pause()'"
wait_until 30 on_host 1 "ss -Hltn | grep -qF '[::]:80 '"
mend
equal "$(plain_status http://shop.test)" 308
serves_ipv6 shop.test shop 2001:db8::1
on_host 1 systemctl stop owners

echo "a host that turns IPv6 off"
on_host 1 'echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6 && systemctl stop memories_router'
mend
expect 0 memories restart shop
serves shop.test shop
expect 0 memories update shop shop.yaml
contains "$err" "remove the DNS record: shop.test AAAA $public"
