#!/bin/sh
# One gateway renews its certificate under load.
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme_gateways.sh"
members=1
prepare_site 120
set_records a shop.test $front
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
