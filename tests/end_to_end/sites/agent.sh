#!/bin/sh
# agent.sh - the agent tells of a renewal that fails, and restarts nothing for it
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/sites.sh"
prepare_sites
. "$srcdir/tests/end_to_end/lib/agent.sh"

command -v jq >/dev/null || skip "jq is not installed"
stop_authority
start_authority 120
cat >one.yaml <<END
topology: standalone
provider: local
name: one
config:
  isolation: process
  network: {domain: Bücher.test, acme: $acme}
  workload:
    command: [python3, "$srcdir/tests/end_to_end/sites/named_app.py", "%a", "8080", one]
    ports: [8080]
    health: {path: /}
END
name=xn--bcher-kva.test
expect 0 memories deploy one.yaml
id=$(id_of one)
site_is() { [ "$(memories status one --json | jq -r '"\(.status) \(.sites[0].status)"')" = "$1" ]; }
programs() { pgrep -f "$MEMORIES_STATE_DIR/local/$id/.*--ingress"; }
before=$(programs)
agent_clock 60
agent_start

echo "a record that nobody creates"
wait_until 120 events_have one "$name has no certificate yet"
point_at one $name
wait_until 150 events_say_over one "$name has no certificate yet"

echo "the authority is down"
stop_authority
wait_until 150 events_have one "and its renewal fails"
wait_until 150 site_is "degraded expired"
start_authority 7776000
wait_until 200 events_say_over one "and its renewal fails"
expect 0 site_is "running valid"
equal "$(programs)" "$before"
echo "orders: $(acme_orders)"
equal "$(acme_orders)" 2
agent_stop
expect 0 memories delete one
