#!/bin/sh
# certificates.sh - the agent renews certificates in time and when they have ended, and tells of those that it can't
#
# MEMORIES_CLOCK_OFFSET_S moves the clock by which certificates are dated and judged; etcd and TLS go by the machine's.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"

command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
command -v openssl >/dev/null || skip "openssl is not installed"
unset MEMORIES_CLOCK_OFFSET_S
cd "$test_dir" || exit 1

# aged DAYS COMMAND… - as if it had been run so many days ago. Certificates are for 825 days.
aged() {
    days=$1
    shift
    MEMORIES_CLOCK_OFFSET_S=$((-days * 86400)) "$@"
}
deploy() {
    echo "$3" >"$1.yaml"
    expect 0 aged "$2" memories deploy "$1.yaml" --name "$1" --quiet
}
secrets_of() { echo "$MEMORIES_STATE_DIR/secrets/$(memories status "$1" --json | cut -d '"' -f 4)"; }
has_ended() { memories status "$1" --json | finds '"days_left":-1'; }
is_renewed() { memories status "$1" --json | grep -v '"holder"' | finds '"status":"running".*"days_left":82[0-9]'; }
# server_lasts DAYS - whether the certificate that the gateway shows does
server_lasts() {
    { timeout 60 openssl s_client -connect "${MEMORIES_SERVER_URL#https://}" </dev/null 2>/dev/null || :; } |
        openssl x509 -noout -checkend $(($1 * 86400)) >/dev/null
}

# Nothing can be deployed with certificates that have ended. So these end soon, and a little later if that was too soon.
echo '{topology: consensus, provider: local, config: {isolation: process, consensus: {min_nodes: 1}}}' >ended.yaml
for left_s in 8 30 120; do
    MEMORIES_CLOCK_OFFSET_S=$((-825 * 86400 + left_s)) memories deploy ended.yaml --name ended --timeout $left_s && break
done

fake='{topology: fake, provider: fake, config: {fake_certificates: true, healing: false}}'
deploy early 730 "$fake"
deploy off 750 "$fake"
expect 0 aged 750 memories stop off
deploy orphan 800 "$fake"
authority=$(secrets_of orphan)/ca.key
mv "$authority" ca.key
deploy notes 750 '{topology: standalone, provider: local, config: {isolation: process, update: {watch_s: 0}, healing: false}}'
aged 750 connect notes
remember hail 'A third of the maize is down'
if server_lasts 90; then fail "the server's certificate is not old"; fi
wait_until 60 has_ended ended

agent_clock 60
agent_start

echo "the server gets a new certificate, and keeps its notes"
wait_until 60 events_have notes "renewing the certificates, which expire at"
wait_until 60 is_renewed notes
server_lasts 800 || fail "the server has its old certificate"
recalls maize hail

echo "without the authority's key a person is told, and with it all is well"
wait_until 30 events_have orphan "a certificate renewal is overdue: certificates expire at"
equal "$(count_events orphan "renewing the certificates")" 1
mv ca.key "$authority"
expect 0 memories start orphan
wait_until 30 events_say_over orphan "a certificate renewal is overdue"

echo "a certificate of the user's is told of"
write_site notes.example ec -pkeyopt ec_paramgen_curve:P-256
expect 0 memories update notes --set 'server={gateway: {certificate: "secret:site"}}' --secret site=site.pem
wait_until 30 events_have notes "config.server.gateway.certificate expires at"

echo "those that have ended are renewed"
wait_until 60 events_have ended "renewing the certificates, which expired at"
wait_until 60 is_renewed ended

echo "nothing is renewed early, twice, or of a deployment that is stopped"
for renewed in notes:1 ended:1 early:0 off:0; do
    equal "${renewed%:*}:$(count_events "${renewed%:*}" "renewing the certificates")" "$renewed"
done
agent_stop
