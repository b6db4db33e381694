#!/bin/sh
# What the keys of network.load_balancer become, which ones are refused, and what a provider without a balancer says.
. "$srcdir/tests/env.sh"

# with BALANCER [KEY OF network…]: writes $file
file=$test_dir/shop.yaml
with() {
    cat >"$file" <<END
topology: standalone
provider: fake
config:
  workload: {command: [shop], ports: [8080, 6379], health: {path: /ready}}
  network: {load_balancer: $1${2:+, $2}}
END
}

# planned EXPRESSION: of Python, in which s is the spec, b its balancer, and r its rules by their names
planned() {
    expect 0 memories plan --spec "$file"
    printf '%s' "$out" | python3 -c 'import json, sys
s = json.load(sys.stdin)
b, r = s.get("load_balancer"), {rule["name"]: rule for rule in s["network"]["firewall"]["rules"]}
print(eval(sys.argv[1]))' "$1"
}

# refused BALANCER TEXT
refused() {
    with "$1"
    expect 3 memories validate "$file"
    contains "$err" "$2"
}

with false
equal "$(planned b)" None
with true
equal "$(planned '[(p["port"], p["node_port"], p["scheme"]) for p in b["ports"]], b["nodes"]')" \
    "([(8080, 28080, 'http'), (6379, 26379, None)], ['node1'])"
equal "$(planned '"memories-gateway" in [service["name"] for service in s["nodes"][0]["bootstrap"]["services"]]')" True

# Two ports that would share one on the node.
with '{ports: [{port: 443, to: 8080}, {port: 10443, to: 8080}]}'
equal "$(planned '[p["node_port"] for p in b["ports"]]')" '[20443, 20444]'

# Rules for the balancer's port go before those for the workload's, and these before the default.
inner='{name: inner, protocol: tcp, ports: ["8080"], source_ranges: [192.0.2.0/24]}'
outer='{name: outer, protocol: tcp, ports: ["400-500"], source_ranges: [198.51.100.0/24]}'
rule='r["memories-port-443"]["ports"], r["memories-port-443"]["source_ranges"]'
with '{ports: [{port: 443, to: 8080}]}'
equal "$(planned "$rule")" "(['443', '20443'], ['0.0.0.0/0'])"
with '{ports: [{port: 443, to: 8080}]}' "security: {rules: [$inner]}"
equal "$(planned "$rule")" "(['443', '20443'], ['192.0.2.0/24'])"
with '{ports: [{port: 443, to: 8080}]}' "security: {rules: [$inner, $outer]}"
equal "$(planned "$rule")" "(['443', '20443'], ['198.51.100.0/24'])"
with '{internal: true, ports: [{port: 443, to: 8080}]}'
equal "$(planned '"0.0.0.0/0" in r["memories-port-443"]["source_ranges"]')" False

refused '{ports: [443]}' 'no service of the deployment listens on port 443'
contains "$err" "TCP ports: 8080, 6379"
refused '{ports: [8080, {port: 8080, to: 6379}]}' 'port 8080 is listed twice'
refused '{ports: [{port: 8436, to: 8080}]}' 'the ports 8435 to 8437 are reserved for memories'
refused '{ports: [{port: 6379, to: 8080}]}' 'another program on the nodes already listens on the port to be forwarded'
refused '{ports: [{port: 8080, check: "/a b"}]}' 'config.network.load_balancer.ports[0].check'
refused '{ports: [{port: 8080, certificate: site.pem}]}' 'config.network.load_balancer.ports[0].certificate'

# Trusted proxies are addresses or blocks, but none that has most visitors in it.
with true "trusted_proxies: [203.0.113.7, 10.0.0.0/8, '::1', '2001:db8::/32', 'fc00::/7'], request_log: off"
equal "$(planned 'len(b["trusted_proxies"]), b["request_log"]')" "(5, 'off')"
for block in 0.0.0.0/0 128.0.0.0/1 ::/0 2000::/3 ::ffff:0:0/96; do
    refused "true, trusted_proxies: ['$block']" "can forge a visitor's address"
done
refused 'true, trusted_proxies: [203.0.113.7/24]' 203.0.113.0/24
refused 'true, trusted_proxies: [cloudflare]' 'config.network.trusted_proxies[0]'
refused 'false, request_log: short' 'no HTTP gateway, so `request_log`'
refused '{ports: [{port: 6379, protocol: tcp}]}, trusted_proxies: [10.0.0.1]' 'add network.domain'
refused 'false, domain: shop.example, max_body_mb: 5' 'sites: [{names: [shop.example], max_body_mb:'

# A certificate that was forgotten, or lacks its key, is refused before anything is made.
with '{ports: [{port: 443, to: 8080, certificate: "secret:site"}]}'
expect 0 memories validate "$file"
contains "$err" 'the secret site has no value; provide it with --secret site=FILE'
expect 3 memories deploy "$file"
contains "$err" "config.network.load_balancer.ports[0].certificate: the site's certificate can't be used: the secret that should contain the certificate has no value"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop -days 3 \
    -keyout "$test_dir/key.pem" -out "$test_dir/chain.pem" 2>/dev/null
expect 3 memories deploy "$file" --secret site="$test_dir/chain.pem"
contains "$err" 'the PEM text contains no private key'
equal "$(memories list --json)" '[]'

# The fake provider has no balancer. Its nodes run nothing, so nothing may wait for them, also not in the background.
cat "$test_dir/chain.pem" "$test_dir/key.pem" >"$test_dir/site.pem"
expect 0 "$builddir/tests/end_to_end/memories-crash" deploy "$file" --secret site="$test_dir/site.pem" --name shop --no-wait
contains "$err" 'this provider has no load balancer'
expect 0 memories status shop
contains "$out" 'config.network.load_balancer.ports[0].certificate expires at'
