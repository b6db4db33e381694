#!/bin/sh
# recheck.sh - a site with only an AAAA record stops failing soon after another server has left its port 80
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme_gateways.sh"
prepare_site 7776000
members=1
set_records a shop.test $front
start_gateway 1
await_certificate 1
stop_gateway 1

in_background python3 -u -m http.server --bind ::1 --directory "$test_dir/1" 80 >"$test_dir/other.log" 2>&1
other=$!
wait_until 30 grep -q Serving "$test_dir/other.log"
set_records a shop.test
set_records aaaa shop.test ::1
start_gateway 1
await_problem 1 aaaa "responds with HTTP 404"

echo "the next check comes before the minute that a healthy site waits"
kill $other
freed=$(date +%s)
await 1 '.cause == null'
[ $(($(date +%s) - freed)) -lt 45 ] || fail "the site was checked only after $(($(date +%s) - freed)) s"
has_ordered 1 "port 80 was taken"
