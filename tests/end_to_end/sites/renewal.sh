#!/bin/sh
# renewal.sh [LIFE_S] - short-lived certificates are renewed under load, whoever is missing.
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme_gateways.sh"
prepare_site "${1:-120}"
set_records a shop.test $front
each launch_gateway
each await_certificate
has_ordered 1 "three gateways start together"

load_site
echo '{' >"$test_dir/3/settings"
each await_certificate "$(certificate 1 .not_after)"
end_case 1 "a renewal, while one gateway refuses its file"

load_site
stop_gateway 1
members='2 3'
each await_certificate "$(certificate 2 .not_after)"
end_case 1 "the first member is dead"

load_site
end=$(certificate 2 .not_after)
close_port 14000
each await_problem authority "can't reach the certificate authority"
each await ".failures > 0 and .not_after == $end"
open_ports
each await_certificate "$end"
end_case 1 "the authority is down, and comes back"

# The one on its disk has ended by now.
members='1 2 3'
start_gateway 1
serves 1
