#!/bin/sh
# router.sh - two deployments share a host's ports 80 and 443 by name, with certificates of their own
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/router.sh"

start_host shop.test a.blog.test b.a.blog.test other.test
ip address add 10.0.0.2/24 dev hosts
host_install 1 nftables haproxy
host_files 1 >before
for site in shop.test '*.blog.test'; do
    write_site "$site" ec -pkeyopt ec_paramgen_curve:P-256
    mv site.pem "${site#\*.}.pem"
    cat site.crt >>trusted.pem
done
export CURL_CA_BUNDLE="$test_dir/trusted.pem"
application shop 8080 'sites: [{names: [shop.test], to: 8080, certificate: "secret:site"}]'
application blog 8090 'sites: [{names: ["*.blog.test"], to: 8090, certificate: "secret:site"}],
    security: {rules: [{name: office, protocol: tcp, ports: ["80", "443"], source_ranges: [10.0.0.1/32]}]}'
expect 0 memories deploy shop.yaml --secret site=shop.test.pem
begin_load https://shop.test --authority trusted.pem
expect 0 memories deploy blog.yaml --secret site=blog.test.pem

echo "the name decides, and each deployment's rules hold for its names"
serves a.blog.test blog
serves shop.test shop 10.0.0.2
expect 35 curl -s -m 30 --interface 10.0.0.2 https://a.blog.test
equal "$(plain_status --interface 10.0.0.2 http://a.blog.test)" 404
for site in SHOP.test.:80 a.blog.test; do equal "$(plain_status -H "Host: $site" "http://$host")" 308; done
for site in other.test b.a.blog.test "$host"; do
    equal "$(plain_status "http://$site")" 404
    expect 35 curl -sk -m 30 "https://$site"
done

if on_host 1 "$(cat "$srcdir/tests/end_to_end/lib/haproxy-has-http2")"; then
    echo "a connection of HTTP/2 to one deployment is not for another one's names"
    equal "$(plain_status --http2 -H 'Host: shop.test' https://a.blog.test)" 421
    equal "$(plain_status --http2 -H 'Host: a.blog.test' --interface 10.0.0.2 https://shop.test)" 421
fi

echo "requests are logged, crowd out no other line, and fill no disk"
has_request() { memories logs blog --service memories-gateway | finds "client=10.0.0.1 .* host=a.blog.test path=$1 "; }
expect 0 curl -s -m 60 'https://a.blog.test/[1-30]'
wait_until 30 has_request /30
log=$(on_host 1 "grep -rlF path=/30 /var/log --include memories-gateway.log")
gateway=$(basename "$(dirname "$log")")-memories-gateway
on_host 1 "systemctl kill --kill-who main --signal STOP $gateway"
expect 0 memories status blog
on_host 1 "systemctl kill --kill-who main --signal CONT $gateway"
contains "$out" "Last lines of memories-gateway"
echo "$out" | lacks 'request client='
on_host 1 "truncate -s 51M $log"
wait_until 60 on_host 1 "test -e $log.1"
expect 0 curl -s -m 30 https://a.blog.test/later
wait_until 30 has_request /later

echo "a large ClientHello in small packets"
python3 - <<'END'
import socket, ssl, time

context = ssl.create_default_context(cafile="trusted.pem")
context.set_alpn_protocols(["http/1.1"] + ["x" * 200] * 15)
incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
tls = context.wrap_bio(incoming, outgoing, server_hostname="a.blog.test")
connection = socket.create_connection(("a.blog.test", 443), 30)
connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
while not tls.version():
    try:
        tls.do_handshake()
    except ssl.SSLWantReadError:
        for size in 3, 100, 1400, -1:
            connection.sendall(outgoing.read(size))
            time.sleep(0.05)
        assert incoming.write(connection.recv(65536)), "the router has closed the connection"
END

echo "only the router reaches the ports that believe a client's address"
port=$(inner_ports | sed -n 1p)
is_closed 127.0.0.1 "$port"
expect 28 curl -s -m 1 "http://$host:$port"

echo "a taken name is refused by plan, and by the host"
application third 8070 'domain: a.blog.test'
expect 1 memories plan third.yaml
contains "$err" "the domain name a.blog.test overlaps *.blog.test of the deployment "
for site in shop.test a.blog.test '*.test'; do
    expect 1 on_host 1 "echo 'name $site' | sh /var/lib/memories.guests/memories_router/script join memories_third"
    contains "$err" "belongs to the deployment "
done

expect 0 memories delete blog
equal "$(plain_status http://a.blog.test)" 404
nothing_lost "a neighbour comes and goes; no orders"

echo "a router with a master process, as earlier releases start it, is reloaded and not replaced"
router=/var/lib/memories.guests/memories_router
on_host 1 "systemctl stop memories_router &&
    systemd-run --quiet --collect --unit memories_router -p RuntimeDirectory=memories_router haproxy -W -db -f $router/haproxy.cfg"
wait_until 30 serves shop.test shop
master=$(on_host 1 systemctl show --value --property MainPID memories_router)
expect 0 on_host 1 "sed -i '\$a name more.test' /var/lib/memories.guests/*/sites && sh $router/script mend none"
on_host 1 "grep -q more.test $router/haproxy.cfg"
equal "$(on_host 1 systemctl show --value --property MainPID memories_router)" "$master"

expect 0 memories delete shop
host_files 1 | diff before -
