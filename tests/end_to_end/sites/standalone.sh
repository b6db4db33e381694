#!/bin/sh
# standalone.sh [ISOLATION] - a workload's sites get certificates that a browser trusts, without and with a balancer
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/sites.sh"

prepare_sites "$@"
mkdir app
cp "$srcdir/tests/end_to_end/sites/named_app.py" app
expect 0 openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=own \
    -addext 'subjectAltName=DNS:*.own.test' -keyout own.key -out own.crt
cat own.crt own.key >own.pem
cat >shop.yaml <<END
topology: standalone
provider: local
name: shop
config:
  isolation: ${1:-auto}
  update: {watch_s: 0}
  network:
    acme: $acme
    sites:
      - {names: [Shop.Test., bücher.test]}
      - {names: [shop.test], path: /api, to: 9000, check: /api}
      - {names: ["*.own.test"], to: 9000, certificate: "secret:own"}
  workload:
    directory: ./app
    services:
      - {name: web, command: [python3, "%p/named_app.py", "%a", "8080", one]}
      - {name: api, command: [python3, "%p/named_app.py", "%a", "9000", one]}
    ports: [8080, 9000]
    health: {path: /}
END
# Only root can give accounts. The gateway then has one too, and needs the right to its ports.
if grep -q 4294967295 /proc/self/uid_map; then echo "    user: own" >>shop.yaml; fi
point() { point_at shop shop.test xn--bcher-kva.test new.test a.own.test; }
code_of() { curl -sS --noproxy '*' -o /dev/null -w '%{http_code} %{redirect_url}' "$@"; }

if memories plan shop.yaml --secret own=own.pem --set isolation=namespace >planned 2>&1; then
    contains "$(cat planned)" "no certificate can be ordered"
fi

echo "it is deployed before its records exist"
expect 0 memories deploy shop.yaml --secret own=own.pem
contains "$err" "you accept the terms of service of that certificate authority"
contains "$out" https://shop.test
equal "$(acme_orders)" 0
route_to_authority
point
await_site shop.test

echo "names and paths"
equal "$(site_curl shop.test "$address" /apix)" "one 8080 shop.test/apix"
equal "$(site_curl shop.test "$address" /api/a)" "one 9000 shop.test/api/a"
equal "$(site_curl xn--bcher-kva.test "$address" /api)" "one 8080 xn--bcher-kva.test/api"
equal "$(site_curl a.own.test "$address" / --cacert own.crt)" "one 9000 a.own.test/"
equal "$(code_of 'http://shop.test/a?b')" "308 https://shop.test/a?b"
equal "$(code_of -k https://new.test/)" "404 "

browse() {
    LC_ALL=C.UTF-8 HOME=$test_dir/home timeout 120 "$browser" --headless --no-sandbox --disable-gpu --no-proxy-server \
        --disable-background-networking --disable-dev-shm-usage --dump-dom http://bücher.test/page
}
if browser=$(command -v chromium-headless-shell || command -v chromium) && command -v certutil >/dev/null; then
    echo "Chromium shows the page once it has the authority's root"
    mkdir -p home/.pki/nssdb
    certutil -d sql:home/.pki/nssdb -N --empty-password
    contains "$(browse 2>&1 || :)" ERR_CERT_AUTHORITY_INVALID
    certutil -d sql:home/.pki/nssdb -A -n pebble -t C,, -i "$acme_trusted"
    expect 0 browse
    contains "$out" "one 8080 xn--bcher-kva.test/page"
else
    skip_part "the browser (apt-get install chromium libnss3-tools)"
fi

echo "a new version, and another site"
begin_load https://shop.test/ --authority "$acme_trusted"
expect 0 memories update shop --set 'workload.services[0].command[4]=two'
expect 0 memories update shop --set network.domain=new.test
await_site new.test
nothing_lost "update, a name added"
equal "$(site_curl new.test "$address")" "two 8080 new.test/"

for balancer in '{ports: []}' false; do
    echo "load_balancer: $balancer"
    before=$address
    expect 0 memories update shop --set "network.load_balancer=$balancer"
    point
    different "$address" "$before" "the address is the same"
    equal "$(site_curl shop.test "$address")" "two 8080 shop.test/"
done
echo "orders: $(acme_orders)"
equal "$(acme_orders)" 2

echo "without sites, the check needs health.host"
expect 1 memories update shop --set network=null
contains "$err" "set workload.health.host"
contains "$err" "was rolled back to its last working configuration"
expect 0 memories update shop --set network=null --set workload.health.host=shop.test
contains "$err" "remove the DNS record: shop.test A $address"
equal "$(code_of --connect-timeout 2 http://shop.test/ || :)" "000 " # refused, or dropped by the firewall
equal "$(code_of -H 'Host: shop.test' "http://$address:8080/")" "301 https://shop.test/"
expect 0 memories delete shop
