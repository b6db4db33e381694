#!/bin/sh
# public.sh - the keys of a public site take effect by deploy and update, which lose no request of either version of HTTP
# shellcheck disable=SC2016 # $PORT is for the node
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/own_site.sh"

prepare_own_site "$@"
http_version=1.1 http2_option=
if "$srcdir/tests/end_to_end/lib/haproxy-has-http2"; then http_version=2 http2_option=--http2; fi
cdn=192.0.2.1 stranger=192.0.2.2
for client in $cdn $stranger; do ip address add "$client/32" dev lo; done
build_shop app/shop
cat >shop.yaml <<'END'
topology: standalone
provider: local
name: shop
config:
  isolation: process
  update: {watch_s: 0}
  network:
    trusted_proxies: [192.0.2.1, 198.51.100.0/24]
    sites:
      - {names: [old.shop.test], redirect_to: shop.test, certificate: "secret:site"}
      - {names: [www.shop.test, shop.test], redirect_to: shop.test, max_body_mb: 1, certificate: "secret:site"}
      - {names: [shop.test], path: /login, max_requests_per_minute: 2, certificate: "secret:site"}
      - {names: [pages.shop.test], to: 9000, certificate: "secret:site"}
  workload:
    directory: ./app
    environment: {VERSION: one}
    ports: [8080, 9000]
    services: {web: ./shop %a $PORT $VERSION, pages: python3 pages.py %a 9000}
END
deploy_own_site shop.yaml
if [ $http_version = 2 ]; then echo "$err" | lacks HTTP/2; else contains "$err" "HTTP/2 is disabled on node1"; fi
eval "$(memories env shop)"
equal "$MEMORIES_ENDPOINT" https://shop.test

ask() { curl -sS --noproxy '*' -m 60 --cacert site.crt --interface $stranger "$@"; }
tell() { what=$1 && shift && ask -o /dev/null -w "$what" "$@"; }
by_cdn() { visitor=$1 && shift && ask --interface $cdn -H "X-Forwarded-For: $visitor" -H 'X-Forwarded-Proto: https' "$@"; }
is_logged() { memories logs shop --service memories-gateway --lines all | finds -- "$1"; }

echo "redirects, limits and compression"
for name in www old; do
    equal "$(tell '%{http_code} %{redirect_url}' "https://$name.shop.test/a?b=c")" "308 https://shop.test/a?b=c"
done
head -c 1000000 /dev/zero >body
equal "$(tell '%{http_code} %{http_version}' --data-binary @body https://shop.test/)" "200 $http_version"
echo >>body
equal "$(tell '%{http_code}' --http1.1 -H 'Expect: 100-continue' --data-binary @body https://shop.test/large)" 413
logins() { for visitor; do by_cdn "$visitor" -o /dev/null -w '%{http_code} ' https://shop.test/login; done; }
equal "$(logins 203.0.113.1 203.0.113.1 203.0.113.1 203.0.113.2)" "200 200 429 200 "
is_encoded() { [ "$(tell '%header{content-encoding}' -H 'Accept-Encoding: gzip' https://pages.shop.test/)" = "$1" ]; }
expect 0 is_encoded gzip

echo "only the CDN can tell a visitor's address and scheme"
equal "$(by_cdn '10.0.0.1, 203.0.113.77, 198.51.100.5' 'http://shop.test/seen?token=hush' | cut -d ' ' -f 3-)" "203.0.113.77 https"
equal "$(ask -H 'X-Forwarded-For: 203.0.113.77' https://shop.test/ | cut -d ' ' -f 3)" $stranger
equal "$(tell '%{http_code}' -H 'X-Forwarded-Proto: https' http://shop.test/)" 308

echo "the log"
wait_until 30 is_logged 'request client=203.0.113.77 method=GET host=shop.test path=/seen protocol=HTTP/1.1 status=200 '
expect 0 is_logged 'path=/large .* status=413 .* cause="The body is larger'
expect 0 is_logged 'client=203.0.113.1 .* status=429 .* cause='
memories logs shop --lines all | lacks hush

# update_under_load WHAT ENCODING OPTION… - the encoding tells when the gateway has taken the new keys
update_under_load() {
    what=$1 encoding=$2
    shift 2
    begin_load https://shop.test/ --authority site.crt ${http2_option:+"$http2_option"}
    mv load.json second.json
    second_pid=$load_pid
    begin_load https://shop.test/ --authority site.crt
    expect 0 memories update shop "$@"
    wait_until 30 is_encoded "$encoding"
    nothing_lost "$what, HTTP/1.1"
    mv second.json load.json
    load_pid=$second_pid
    nothing_lost "$what, HTTP/$http_version"
}
update_under_load "versions overlap" "" --set workload.environment.VERSION=two \
    --set network.request_log=short --set 'network.sites[3].compress=false'
contains "$(by_cdn 203.0.113.77 https://shop.test/short)" "two "
wait_until 30 is_logged 'client=203.0.113.0 .* path=/short '

echo "a status quotes the gateway's own lines, however many requests have followed"
expect 0 ask 'https://shop.test/[1-30]'
wait_until 30 is_logged 'path=/30 '
gateway=$(pgrep -f -- "--ingress $MEMORIES_STATE_DIR/")
kill -STOP "$gateway"
expect 0 memories status shop
kill -CONT "$gateway"
contains "$out" "memories-gateway: "
echo "$out" | lacks 'request client='

expect 0 memories update shop --set update.overlap=false
update_under_load "requests are held" gzip --set workload.environment.VERSION=three \
    --set network.request_log=off --set 'network.sites[3].compress=true' --set network.reuse_connections=false
contains "$(ask https://shop.test/unlogged)" "three "
expect 0 memories stop shop
memories logs shop --lines all | lacks unlogged
expect 0 memories delete shop
