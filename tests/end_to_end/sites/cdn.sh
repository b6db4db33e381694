#!/bin/sh
# Names that the gateway's own check can't get through to have their certificate, and then no problem.
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme_gateways.sh"
members=1
prepare_site 80

# Only the authority's requests get to the site.
cat >"$test_dir/cdn.cfg" <<END
global
    nbthread 1
    maxconn 50
listen cdn
    mode http
    bind 127.0.3.1:80
    bind 127.0.3.1:443 ssl crt $test_dir/default.pem
    acl is_authority req.fhdr(user-agent) -m sub Pebble
    http-request redirect location https://redirects.test%[path] if { hdr_beg(host) redirects. } !{ ssl_fc }
    http-request deny if { hdr_beg(host) robots. } !is_authority
    http-request return status 200 content-type text/html string captcha if { hdr_beg(host) captcha. } !is_authority
    http-request reject if { hdr_beg(host) hairpin. } !is_authority
    server origin $front:443 ssl verify none
END
in_background haproxy -q -f "$test_dir/cdn.cfg"
names='captcha.test hairpin.test redirects.test robots.test'
echo "127.0.3.1 $names" >>"$test_dir/hosts"
start_gateway 1
for name in $names; do set_records a "$name" 127.0.3.1; done

name_has() { certificate_is 1 ".by_name[] | select(.names == [\"$1\"]) | $2"; }
await_words() { wait_until 60 name_has "$1" ".problem // \"\" | contains(\"$2\")"; }
await_words redirects.test "whose port 80 redirects with HTTP 302"
await_words robots.test "whose port 80 responds with HTTP 403"
await_words hairpin.test "whose port 80 does not respond to the node"
await_words captcha.test "but should point to $front: change its DNS record, because at the current address another server responds with HTTP 200"

wait_until 120 name_has robots.test '.not_after != null and .problem == null'
await_certificate 1

stop_gateway 1
: >"$test_dir/1/log"
start_gateway 1
await_certificate 1 "$(certificate 1 .not_after)"
lacks "points to" "$test_dir/1/log"
stop_gateway 1
[ "$(acme_orders)" -le $(($(acme_certificates) + 1)) ] || fail "orders have failed" # the stop may cut one off
