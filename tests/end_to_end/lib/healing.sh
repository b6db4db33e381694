# healing.sh - what the tests of the agent's healing look at; sourced after agent.sh
# shellcheck shell=sh disable=SC2154 # test_dir: of tests/env.sh

# await_remark ID TEXT - the log is asked first, which costs less
await_remark() {
    wait_until 90 agent_has_logged "$2"
    wait_until 90 events_have "$1" "$2"
}
# await_done ID VERB - until the agent has returned from such an act
await_done() { wait_until 120 agent_has_logged "$1: done: $2"; }

# count_commands ID VERB - how often its events have this one
count_commands() { memories events "$1" --json | matching -o "\"event\":\"$2\"" | wc -l; }

# await_healed ID - until the last act of the agent is the one that completes a healing, and has succeeded
await_healed() { wait_until 120 is_healed "$(id_of "$1")"; }
is_healed() { grep -F "$1: done: " "$agent_log" | tail -n 1 | finds "completing the healing"; }

# await_no_history ID - until healing has forgotten the deployment's nodes
await_no_history() { wait_until 90 has_no_history "$1"; }
has_no_history() { ! grep -qs '"nodes"' "$MEMORIES_STATE_DIR/agent/deployments/$1/health.json"; }

# member ID NODE - its entry in the status
member() { memories status "$1" --json | grep -o "{\"name\":\"$2\",\"role\"[^}]*}"; }
member_id() { member "$@" | grep -o '"member_id":"[^"]*"'; }

# ask_etcd ID PATH BODY - its first member, whose certificate may lack the address
ask_etcd() (
    eval "$(memories env "$1" 2>/dev/null)"
    address=$(member "$1" node1 | sed 's|.*"address":"https://\([^"]*\)".*|\1|')
    curl -sS --fail --noproxy '*' --max-time 60 --cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY" \
        --connect-to "node1:2379:$address" --data "$3" "https://node1:2379$2"
)
# write_key ID, has_key ID
write_key() { expect 0 ask_etcd "$1" /v3/kv/put '{"key": "a2V5", "value": "a2VwdA=="}'; }
has_key() { ask_etcd "$1" /v3/kv/range '{"key": "a2V5"}' | finds '"value":"a2VwdA=="'; }
