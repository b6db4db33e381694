#!/bin/sh
# certificates.sh - certificates of a running etcd cluster are renewed long before they end, and after that too
#
# MEMORIES_CLOCK_OFFSET_S moves the clock by which certificates are dated and judged; etcd and TLS go by the machine's.
. "${srcdir:-.}/tests/env.sh"

command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
command -v openssl >/dev/null || skip "openssl is not installed"
command -v curl >/dev/null || skip "curl is not installed (apt-get install curl)"
command -v python3 >/dev/null || skip "python3 is not here to read JSON"
unset MEMORIES_CLOCK_OFFSET_S
day=86400

# in_days DAYS COMMAND… - as if it was run so many days from now
in_days() {
    days=$1
    shift
    MEMORIES_CLOCK_OFFSET_S=$((days * day)) "$@"
}
# of EXPRESSION - of the status, as `s`
of() { memories status "$id" --json | python3 -c "import json, sys; s = json.load(sys.stdin); print($1)"; }
address_of() { of "next(m['address'] for m in s['members'] if m['name'] == '$1')"; }
# The end of the certificate that a member shows to whoever connects
served_end() {
    address=$(address_of "$1")
    { timeout 60 openssl s_client -connect "${address#https://}" -cert "$secrets/client.crt" -key "$secrets/client.key" \
        </dev/null 2>/dev/null || :; } |
        openssl x509 -noout -enddate
}
ask() {
    address=$(address_of node2)
    address=${address#https://}
    curl -sS --max-time 60 --cacert "$secrets/ca.crt" --cert "$secrets/client.crt" --key "$secrets/client.key" \
        --connect-to "node2:${address##*:}:$address" "https://node2:${address##*:}$1" -d "$2"
}

expect 0 memories deploy "$srcdir/examples/consensus.yaml" --provider local --set isolation=process --name old
id=$(memories list --json | python3 -c 'import json, sys; print(json.load(sys.stdin)[0]["id"])')
secrets=$MEMORIES_STATE_DIR/secrets/$id
contains "$(ask /v3/kv/put '{"key":"Y29sb3Vy","value":"Z3JlZW4="}')" revision
first=$(served_end node1)

# A year on nothing is said or done; 25 days before the end it is.
expect 0 in_days 400 memories status "$id"
case $out in *ertificates*) fail "a warning 425 days ahead: $out" ;; esac
expect 0 in_days 800 memories status "$id"
contains "$out" "\`memories start $id\` renews the certificates"
expect 0 in_days 800 memories status "$id" --json
contains "$out" '"valid_until"'

# Any command that reaches the nodes brings them new ones, long before: one by one, and once.
expect 0 in_days 600 memories resume "$id"
renewed=$(served_end node1)
[ "$renewed" != "$first" ] || fail "node1 still has its first certificate, $first"
equal "$(served_end node3)" "$(openssl x509 -noout -enddate -in "$secrets/nodes/node3.crt")"
started=$(pgrep -f "etcd --name node1 .*$test_dir.*$id")
expect 0 memories resume "$id"
equal "$(pgrep -f "etcd --name node1 .*$test_dir.*$id")" "$started"

# A clock that is behind is named, rather than the members.
expect 0 in_days -30 memories status "$id"
contains "$out" "this machine's clock shows "

# All have ended: the members refuse each other and everybody else.
expect 0 memories stop "$id"
rm "$secrets"/nodes/*.crt "$secrets/client.crt"
MEMORIES_CLOCK_OFFSET_S=$((-826 * day)) memories --quiet start "$id" >/dev/null 2>&1 &
starting=$!
wait_until 30 grep -q 'certificate has expired' "$MEMORIES_STATE_DIR/local/$id/nodes/node1/log/etcd.log"
kill $starting
wait $starting || true
expect 0 memories status "$id"
contains "$out" "nodes are rejected: \`memories start $id\` renews the certificates, and keeps all data"
expect 0 memories start "$id"
equal "$(of "s['status']")" running
contains "$(ask /v3/kv/range '{"key":"Y29sb3Vy"}')" '"value":"Z3JlZW4="'
expect 0 memories status "$id"
case $out in *ertificates*) fail "a warning after the renewal: $out" ;; esac
