#!/bin/sh
# courier.sh - the agent's courier ends in time, says why it has failed, and never names the URL
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/inbox.sh"

DELIVERED=0 REFUSED=65 FAILED=75
receipts=$test_dir/receipts
courier() { "$MEMORIES_LIBEXEC_DIR/memories-courier" <"$test_dir/order" 3>"$receipts"; }
# deliver OUTCOME MEMBERS [TIMEOUT_MS]
deliver() {
    printf '{%s, "key": "1", "receipt": "done", "timeout_ms": %s, "body": "%s"}' "$2" "${3:-100000}" \
        '{\"id\": \"1\", \"state\": \"begun\", \"key\": \"k\", \"text\": \"t\"}' >"$test_dir/order"
    expect "$1" courier
    if [ "$1" = $DELIVERED ]; then equal "$(cat "$receipts")" "done"; else equal "$(cat "$receipts")" ""; fi
    case $out$err in *hunter2*) fail "the URL is named: $out$err" ;; esac
}
hook="\"url\": \"$inbox_url/hunter2\""

export http_proxy="$inbox_url/proxy" no_proxy= NO_PROXY=
deliver $DELIVERED "$hook"
equal "$(cat "$inbox/hunter2")" "1 begun k t"
for answer in 204:$DELIVERED 308:$FAILED 400:$FAILED 404:$FAILED 429:$FAILED 503:$FAILED 413:$REFUSED; do
    echo "${answer%:*}" >"$inbox/hunter2.status"
    deliver "${answer#*:}" "$hook"
done
touch "$inbox/hunter2.hold"
deliver $FAILED "$hook" 200
contains "$out" "Timeout"
deliver $FAILED "\"url\": \"file://$test_dir/hunter2\""
contains "$out" "Unsupported protocol"

deliver $DELIVERED '"address": "root"'
echo 67 >"$inbox/sendmail.status"
deliver $REFUSED '"address": "root"'
equal "$out" "sendmail ended with code 67: sendmail: not now"
printf '#!/bin/sh\nexec sleep 1000\n' >"$inbox/bin/sendmail"
deliver $FAILED '"address": "root"' 200
equal "$out" "sendmail timed out after 0.2 s"

echo 'nonsense' >"$test_dir/order"
expect $FAILED courier
contains "$out" "this program is only meant to be run by memories agent"
