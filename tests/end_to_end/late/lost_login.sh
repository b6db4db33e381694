#!/bin/sh
# lost_login.sh - after `recover`, `logs` says that it can't log in, and names a command that works
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/late/lib.sh"
command -v etcd >/dev/null || skip "etcd is not installed"

# As with a machine driver, the logs are read through a login.
install_lease 's/"enforces_firewall"/"login_key": {}, "service_units": "memories-", &/
s/^TYPES/@host.slot\ndef enter(request):\n    return {"command": ["true"]}\n\n&/'
echo '{topology: consensus, provider: lease, config: {consensus: {min_nodes: 1}}}' >one.yaml
expect 0 memories deploy one.yaml --json
id=$(echo "$out" | jq -r .deployment_id)

rm -r "${MEMORIES_STATE_DIR:?}"/memories.db* "$MEMORIES_STATE_DIR/secrets"
expect 0 memories recover "$id" one.yaml
for option in --lines=5 --since=1h; do
    expect 1 memories logs "$id" $option
    contains "$err" "can't log in to the nodes"
    contains "$err" "memories rotate $id --ca"
done

expect 0 memories rotate "$id" --ca
expect 0 memories delete "$id" --yes
