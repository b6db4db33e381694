#!/bin/sh
# server_updates.sh - a cluster's Memories Servers are updated under load, and a node dies
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/load_notes.sh"
command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"

cd "$test_dir" || exit 1
echo '{topology: consensus, provider: local, config: {network: {load_balancer: true}, update: {watch_s: 0}}}' >three.yaml
expect 3 memories validate three.yaml
contains "$err" "load balancer of a consensus cluster is for the Memories Server"
for port in 8435 8436 28000; do
    expect 3 memories validate three.yaml --set 'server={}' --set consensus.client_port=$port
    contains "$err" "port $port is already used by config.network.load_balancer"
done

expect 0 memories deploy three.yaml --name three --set 'server={}' --json
address=$(printf '%s' "$out" | python3 -c 'import json, sys; print(json.load(sys.stdin)["load_balancer_address"])')
equal "$(printf '%s' "$out" | grep -o '"endpoints":[^]]*' | sort -u | grep -o ':2379"' | wc -l)" 3
connect three
equal "$MEMORIES_SERVER_URL" "https://$address:8000"

no_note_lost_by "consensus, update" 0 memories update three --set 'server={gateway: {tokens: [{name: ann}]}}'
write_site weak.example rsa:512
no_note_lost_by "consensus, failing update" 1 \
    memories update three --set server.gateway.certificate=secret:site --secret site=site.pem

echo "after the leader's death the failures end"
expect 0 memories status three --json
leader=$(printf '%s' "$out" | python3 -c 'import json, sys; print(json.load(sys.stdin)["leader_node"])')
is_out() { memories status three | finds "^$leader  *unhealthy"; }
begin_notes
kill -9 "$(cut -d ' ' -f 1 "$MEMORIES_STATE_DIR/local/$MEMORIES_DEPLOYMENT/nodes/$leader/lock")"
wait_until 30 is_out
end_load "consensus, a node dies"
each_note_is_there_once
no_note_lost_by "consensus, the node comes back" 0 memories start three
