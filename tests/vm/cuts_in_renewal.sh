#!/bin/sh
# cuts_in_renewal.sh - after a power cut in a certificate's renewal, the site returns by itself with its newest certificate
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/site.sh"
. "$srcdir/tests/vm/cuts.sh"
. "$srcdir/tests/end_to_end/lib/acme.sh"

expiry_s() {
    end=$(timeout 20 openssl s_client -connect 10.0.0.11:443 -servername shop.test </dev/null 2>/dev/null |
        openssl x509 -noout -enddate 2>/dev/null) && date -d "${end#*=}" +%s
}
is_renewed() { end_s=$(expiry_s) && [ "$end_s" -gt "$served_s" ] && echo "$end_s" >served; }
has_new_order() { [ "$(acme_orders)" -gt "$orders" ]; }

cut_renewal() {
    orders=$(acme_orders)
    served_s=$(expiry_s)
    echo "$served_s" >served
    wait_until 60 has_new_order
    cut_during wait_until 60 is_renewed

    wait_until 60 serves first
    [ "$(expiry_s)" -ge "$(cat served)" ] || fail "a previous certificate has come back"
}

start_acme 10.0.0.1 180
set_records a shop.test 10.0.0.11
cp "$acme_trusted" site.crt
expect 0 update --set 'network.sites=[{"names": ["shop.test"]}]' \
    --set "network.acme={\"directory\": \"$acme_directory\", \"root\": \"$acme_root\", \"resolver\": \"$acme_resolver\"}"
wait_until 60 serves first

each_cut cut_renewal
equal "$(matching -c 'accounts in memory' "$acme_files/pebble.log")" 1
expect 0 memories wait shop --timeout 5m
