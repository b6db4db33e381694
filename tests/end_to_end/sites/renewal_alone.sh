#!/bin/sh
# One gateway renews its certificate under load, and also behind a CDN that keeps it from checking its own name.
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme_gateways.sh"
members=1 cdn=127.0.3.1
prepare_site 120
for name in shop.test cdn.test; do set_records a $name $front; done
start_gateway 1
await_certificate 1
has_ordered 1 "the first certificate"

served_end() {
    date +%s -d "$(openssl s_client -connect "$front:443" -servername "$names" </dev/null 2>/dev/null |
        openssl x509 -noout -enddate | cut -d = -f 2)"
}
has_renewed() { certificate_is 1 ".not_after > $end" && [ "$(served_end)" -gt "$end" ]; }

end=$(certificate 1 .not_after)
load_site
wait_until 120 has_renewed
serves 1
end_case 1 "a renewal"

cat >"$test_dir/cdn.cfg" <<END
global
    nbthread 1
    maxconn 20
listen cdn
    mode http
    bind $cdn:80
    http-request redirect location %[path]?again unless { query -m found }
    server origin $front:80
END
in_background haproxy -q -f "$test_dir/cdn.cfg"
stop_authority
start_authority 24
names=cdn.test
configure 1
await 1 '.not_after != null'
set_records a cdn.test $cdn
await_problem 1 dns "cdn.test points to $cdn"
end=$(certificate 1 .not_after)
wait_until 60 has_renewed
