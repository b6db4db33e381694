#!/bin/sh
# forwarders.sh - etcdctl works with `memories env` while its port is closed, and directly with defaults 1.0
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"

command -v etcdctl >/dev/null || skip "etcdctl is not installed (apt-get install etcd-client)"
hosts_network "$@"
hosts_start 1
cd "$test_dir"
on_host 1 'echo DisableForwarding yes >/etc/ssh/sshd_config.d/hard.conf && systemctl try-reload-or-restart ssh'
direct=https://10.0.0.11:2379
endpoints() { memories env db --json | jq -r .variables.ETCDCTL_ENDPOINTS; }
listeners() { ss -Hltn | awk '{ print $4 }'; }
nothing_listens() { prints_nothing listeners; }
port_is_closed() { expect 124 timeout 1 bash -c ': </dev/tcp/10.0.0.11/2379'; }

echo '{topology: consensus, provider: ssh, name: db, config: {hosts: [admin@host1], consensus: {min_nodes: 1}}}' >db.yaml
expect 0 memories deploy db.yaml

echo "one forwarder serves all calls, and holds none of their pipes"
eval "$(memories env db 7>&1)"
seq 150000 >value
etcdctl --dial-timeout 30s --command-timeout 30s put key <value
equal "$(etcdctl get key --print-value-only | sed -n 1,150000p | cksum)" "$(cksum <value)"
equal "$(endpoints) $MEMORIES_ENDPOINT" "$ETCDCTL_ENDPOINTS $ETCDCTL_ENDPOINTS"
equal "https://$(listeners)" "$ETCDCTL_ENDPOINTS"
contains "$ETCDCTL_ENDPOINTS" https://127.0.0.1:
equal "$(MEMORIES_FORWARD=0 endpoints)" $direct
port_is_closed

echo "it logs in again after a lost connection"
forwarder=$(ss -Hltnp | sed 's/.*pid=\([0-9]*\).*/\1/')
kill "$(child_named ssh "$forwarder")"
wait_until 60 etcdctl put key again

echo "it exits when it has been idle for too long"
has_expired() { touch -d '9 hours ago' "$MEMORIES_STATE_DIR"/forwarders/*/* && nothing_listens; }
wait_until 30 has_expired

echo "with defaults 1.0 this machine connects directly"
expect 0 memories update db --set 'defaults="1.0"'
contains "$(echo "$out$err" | tr -s ' \n' ' ')" "open only to 10.0.0.1/32"
eval "$(memories env db)"
equal "$ETCDCTL_ENDPOINTS" $direct
expect 0 etcdctl put key direct
nothing_listens

echo "defaults 1.1 close the port again, and delete ends the forwarder"
expect 0 memories update db --set 'defaults="1.1"'
port_is_closed
eval "$(memories env db)"
wait_until 60 etcdctl put key forwarded
expect 0 memories delete db --yes
nothing_listens
[ ! -e "$MEMORIES_STATE_DIR/forwarders" ] || fail "the forwarders' files are left"
