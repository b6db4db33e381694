#!/bin/sh
# firewall.sh - a swarm's table closes its ports and no others, follows its nodes and operators, and comes back
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"

[ -f "$MEMORIES_IMAGE_DIR/memories-server.tar" ] || skip "the image of memories-server is not built (make image says why)"
hosts_network "$@"
hosts_start 3
cd "$test_dir"
cat >swarm.yaml <<'END'
topology: swarmed
provider: ssh
name: swarm
config:
  hosts: [admin@host1, host2, host3]
  swarm: {manager_nodes: 1, worker_nodes: 1}
  server: {}
  network:
    security:
      rules:
        - {name: office, protocol: tcp, ports: ["22", "8000", "9000"], source_ranges: [10.0.0.0/30]}
END

# knock N ADDRESS PORT: what host N finds there
knock() {
    knocked=0
    on_host "$1" "timeout 2 bash -c ': </dev/tcp/$2/$3'" 2>/dev/null || knocked=$?
    case $knocked in 0) echo open ;; 1) echo refused ;; 124) echo closed ;; esac
}
has_table() { on_host 1 nft list tables | finds memories_; }
property() { on_host 1 "systemctl show --value --property $1 'memories_*$2.service'"; }

expect 0 memories deploy swarm.yaml
engine=$(property MainPID -dockerd)
equal "$(on_host 1 systemctl is-enabled nftables || :)" disabled

echo "a stranger reaches only ports that are not the deployment's; Docker publishes 8000"
equal "$(knock 2 10.0.0.11 2377) $(knock 3 10.0.0.11 22) $(knock 3 10.0.0.11 9000)" "open open refused"
for port in 2376 2377 8000; do equal "$port $(knock 3 10.0.0.11 $port)" "$port closed"; done
[ ! -e /proc/net/if_inet6 ] || equal "$(knock 3 fd00::12 22) $(knock 3 fd00::12 2376)" "open closed"
timeout 20 bash -c ': </dev/tcp/10.0.0.11/8000'

echo "this machine reaches the engine only as an operator"
expect 124 timeout 2 bash -c ': </dev/tcp/10.0.0.11/2376'
expect 0 memories update swarm --set 'network.operators=[10.0.0.1/32]'
timeout 20 bash -c ': </dev/tcp/10.0.0.11/2376'
equal "$(knock 3 10.0.0.11 2376)" closed
expect 0 memories update swarm swarm.yaml
contains "$(echo "$err" | tr -s ' \n' ' ')" "which were open to 10.0.0.1/32, are now open only to the hosts"
expect 124 timeout 2 bash -c ': </dev/tcp/10.0.0.11/2376'

echo "a host that is given up is shut out, and no engine restarts for that"
host_cut_network 2
expect 0 memories heal swarm --node worker-1 --forget --allow-data-loss --yes
host_restore_network 2
equal "$(knock 3 10.0.0.11 2377) $(knock 2 10.0.0.11 22) $(knock 2 10.0.0.11 2377)" "open open closed"
equal "$(property MainPID -dockerd)" "$engine"

echo "the table is back after a flush, and after a power cut before the services"
for flush in 'nft flush ruleset' 'systemctl restart nftables'; do
    on_host 1 "$flush"
    wait_until 20 has_table
done
host_cut_power 1
host_boot 1
wait_until 60 on_host 1 'pgrep -x dockerd >/dev/null'
equal "$(property ActiveState .firewall) $(knock 2 10.0.0.11 2377)" "active closed"
[ "$(property ExecMainExitTimestampMonotonic .firewall)" -le "$(property ExecMainStartTimestampMonotonic -dockerd)" ]

echo "without its table no service starts"
on_host 1 'for file in /usr/local/lib/memories_*/firewall.nft; do echo damaged >>$file; done'
host_cut_power 1
host_boot 1
equal "$(property ActiveState .firewall) $(property ActiveState -bootstrap)" "failed failed"
expect 1 on_host 1 pgrep -x dockerd

expect 0 memories delete swarm --yes
for number in 1 3; do host_files $number | lacks memories_; done
