#!/bin/sh
# revocation.sh - status follows the authority's renewal information (RFC 9773), and asks no more often than it may
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/sites.sh"

command -v jq >/dev/null || skip "jq is not installed"
prepare_sites

# Debian 12's pebble has no renewal information. So a server of files has its directory, and the answers.
mkdir -p front/info
answer() { printf 'HTTP/1.0 200 OK\r\nRetry-After: 7200\r\n\r\n%s' "$2" >"front/$1"; }
answer dir "$(curl -fs --noproxy '*' --cacert "$acme_root" "$acme_directory" | jq '.renewalInfo = "https://192.0.2.1:14001/info"')"
env -C front setpriv --pdeathsig KILL openssl s_server -accept 192.0.2.1:14001 -HTTP -cert "$acme_root" \
    -key "$acme_files/key.pem" >front.log 2>&1 &
front_pid=$!
end_front() { kill -KILL "$front_pid"; }
at_exit end_front
questions() { matching -c '^FILE:info/' front.log; }

cat >one.yaml <<END
topology: standalone
provider: local
name: one
config:
  isolation: process
  update: {watch_s: 0}
  network:
    sites: [{names: [shop.test, www.shop.test]}]
    acme: {directory: "https://192.0.2.1:14001/dir", root: "$acme_root", resolver: "$acme_resolver"}
  workload: {command: [python3, "$srcdir/tests/end_to_end/sites/named_app.py", "%a", "8080", one], ports: [8080]}
END
expect 0 memories deploy one.yaml
point_at one shop.test www.shop.test
await_site shop.test

served() { openssl s_client -connect "$address:443" -servername shop.test </dev/null 2>/dev/null | openssl x509 -noout "$@"; }
encode() { tr -dc 0-9A-F | basenc -d --base16 | basenc --base64url | tr -d '=\n'; }
served_id() {
    echo "$(served -ext authorityKeyIdentifier | tail -n 1 | encode).$(served -serial | sed 's/.*=//; s/^[89A-F]/00&/' | encode)"
}
# suggest ID FROM_S TO_S
suggest() {
    answer "info/$1" "$(jq -n "{suggestedWindow: {start: (now + $2 | todate), end: (now + $3 | todate)}}")"
}
status_after() { MEMORIES_CLOCK_OFFSET_S=$1 memories status one --json | jq -r ".sites[0] | $2"; }
is_valid() { [ "$(status_after 0 .status)" = valid ]; }

echo "the usual window changes nothing, and the answer is remembered"
first=$(served_id)
suggest "$first" $((59 * 86400)) $((61 * 86400))
wait_until 30 is_valid
planned=$(status_after 0 .next_try)
expect 0 memories status one
contains "$out" "www.shop.test"
equal "$(questions)" 1

echo "an authority that hangs, a window without sense, and a forged message change nothing either"
kill -STOP "$front_pid"
equal "$(status_after 7300 .status)" valid
contains "$(MEMORIES_CLOCK_OFFSET_S=7300 memories status one)" "a revocation would go unnoticed"

echo "the next request waits for a slow answer"
(sleep 4 && kill -CONT "$front_pid") &
MEMORIES_CLOCK_OFFSET_S=7500 memories status one | lacks "a revocation would go unnoticed"
wait $!
suggest "$first" -60 -3600
equal "$(status_after 30000 .status)" valid
equal "$(curl -s --noproxy '*' -X POST -o /dev/null -w '%{http_code}' \
    "http://$address:8436/renew/$(printf %064d 0)/$first/1")" 403
equal "$(status_after 30000 .next_try)" "$planned"

echo "an earlier window moves the renewal"
suggest "$first" $((10 * 86400)) $((11 * 86400))
is_moved() { [ "$(status_after 60000 '.next_try | fromdate - now | . > 9 * 86400 and . < 12 * 86400')" = true ]; }
wait_until 30 is_moved
equal "$(acme_orders)" 1

echo "a revocation"
suggest "$first" -3600 -1800
contains "$(status_after 70000 '.status + ": " + .warning')" "failing: the certificate authority requests that the certificate of shop.test be replaced"
is_replaced() { [ "$(served_id)" != "$first" ]; }
wait_until 60 is_replaced
wait_until 30 is_valid
site_curl www.shop.test "$address" / -o /dev/null
equal "$(acme_orders)" 2
expect 0 memories delete one
