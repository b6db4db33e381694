#!/bin/sh
# A name that has no record, or that the authority refuses, takes nothing from the other names of its site.
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme_gateways.sh"
members='1 2'
prepare_site 7776000

# name_has N NAME FILTER
name_has() { certificate_is "$1" ".by_name[] | select(.names == [\"$2\"]) | $3"; }
await_name() { wait_until 90 name_has "$@"; }
end_of() { certificate 1 ".by_name[] | select(.names == [\"$1\"]) | .not_after"; }

# await_renewal NAME - by both gateways
await_renewal() {
    former_end=$(end_of "$1")
    each await_name "$1" ".not_after > $former_end and .problem == null"
    for n in $members; do site_curl "$1" "127.0.1.$n"; done
}

set_records a shop.test $front
each launch_gateway
each await_certificate
has_ordered 1 "the first name"

echo "a name is added, and has no record"
load_site
names='a.shop.test shop.test www.shop.test'
set_records a a.shop.test $front
each configure
each await_name www.shop.test '.not_after == null and (.problem // "" | contains("has no A record"))'
each await_name a.shop.test '.not_after != null and .problem == null'
end_case 1 "the two names that have a record, together"
stop_gateway 2
rm -r "$test_dir/2/state"
start_gateway 2
site_curl shop.test 127.0.1.2
has_ordered 0 "a gateway without its disk"

echo "a record that comes and goes does not hold up the others' next certificate"
flap_until_renewed() {
    if [ $(($(date +%s) / 10 % 2)) = 0 ]; then set_records a a.shop.test; else set_records a a.shop.test $front; fi
    name_has 1 shop.test ".not_after > $end"
}
end=$(end_of shop.test)
new_keys
each configure
wait_until 90 flap_until_renewed
set_records a a.shop.test $front
each await_name a.shop.test ".not_after > $end"

echo "they get new keys, and short lives"
stop_authority
start_authority 80
new_keys
each configure
each await_name shop.test '.not_after < now + 100'

echo "the authority refuses one name, which keeps its certificate to the end"
load_site
cat >"$test_dir/other.cfg" <<END
global
    nbthread 1
    maxconn 20
listen other
    mode http
    bind 127.0.3.1:80
    http-request return status 404 if { req.fhdr(user-agent) -m sub Pebble }
    server origin $front:80
END
in_background haproxy -q -f "$test_dir/other.cfg"
set_records a a.shop.test 127.0.3.1
await_name 1 a.shop.test '.cause == "authority"'
end=$(end_of a.shop.test)
each await_name shop.test ".not_after > $end and .problem == null"
stop_gateway 1
start_gateway 1
each await_name a.shop.test ".not_after == $end and .cause == \"authority\""
await_renewal shop.test
name_has 1 a.shop.test ".not_after == $end and .not_after < now + 5"
nothing_lost "a refused name"

echo "both are mended"
for name in $names; do set_records a "$name" $front; done
each await '.not_after > now and .cause == null'
each serves
