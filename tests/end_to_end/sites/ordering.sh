#!/bin/sh
# Three gateways say what keeps their site from its certificate, order it once, and keep it through restarts and changes.
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme_gateways.sh"
prepare_site 7776000
each launch_gateway

each await_problem dns "shop.test has no A record in DNS: create an A record that points to $front"
has_ordered 0 "there is no record"

close_port 14000 # or these names would be ordered after a while
set_records aaaa shop.test ::1
each await_problem aaaa "shop.test has an AAAA record for ::1, whose port 80 does not respond to the node"
set_records aaaa shop.test
set_records a shop.test $front 127.0.9.9
each await_problem dns "shop.test points to 127.0.9.9, whose port 80 does not respond to the node"
set_records aaaa shop.test 2001:db8::1
set_records a shop.test $front
each await_problem aaaa "shop.test has an AAAA record for 2001:db8::1"

close_port 80
set_records aaaa shop.test
each await '.cause != "aaaa"'
nft 'flush chain ip test input; add rule ip test input tcp dport 80 reject with tcp reset'
each await_problem port "can't reach port 80"
has_ordered 1 "port 80 is closed"
open_ports
each await_certificate
has_ordered 1 "port 80 is opened"

each stop_gateway KILL
for n in 3 2 1; do
    start_gateway $n
    serves $n
done
has_ordered 0 "all are killed at once"

load_site
for n in $members; do
    stop_gateway "$n"
    rm -r "$test_dir/$n/state"
    start_gateway "$n"
    serves "$n"
done
end_case 0 "all are restarted in turn, without their disks"

load_site
first_end=$(certificate 1 .not_after)
names='shop.test www.shop.test' addresses=balancer.test
set_records a balancer.test $front
each configure
each await_problem dns "www.shop.test has no A record in DNS: create a CNAME record that points to balancer.test"
stop_gateway 2
start_gateway 2
site_curl shop.test 127.0.1.2
set_cname www.shop.test balancer.test
mended=$(date +%s)
each await_certificate
end_case 1 "a name is added, and is served $(($(date +%s) - mended)) s after its DNS is mended"

load_site
last_end=$(certificate 1 .not_after)
names=shop.test
each configure
each await ".not_after == $first_end"
end_case 0 "a rollback"

# Behind NAT only the answer to a challenge shows that the name leads here.
load_site
addresses=127.0.9.9
new_keys
configure 1
await 1 '.next_try > now + 600 and .next_try < now + 1000'
each configure
each await_certificate "$last_end"
end_case 1 "a rotation that reaches one gateway first, behind NAT"

load_site
last_end=$(certificate 1 .not_after)
acme_directory="$acme_directory?production"
each configure
each await_certificate "$last_end"
end_case 1 "another directory"
