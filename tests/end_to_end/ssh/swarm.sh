#!/bin/sh
# swarm.sh - a swarm on hosts: it scales onto a spare and back, and leaves nothing that runs
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"

hosts_network "$@"
hosts_start 3
cd "$test_dir"
# Host 1 has the packages, but has never run them. Host 2 is a router.
on_host 1 'systemctl --quiet mask --runtime docker.socket docker containerd && echo 0 >/proc/sys/net/ipv4/ip_forward'
host_install 1 "'^docker(.io|-cli)$'" nftables haproxy
on_host 1 'systemctl --quiet unmask --runtime docker.socket docker containerd'
on_host 1 systemctl --quiet disable --now docker.socket docker haproxy
on_host 2 'echo 1 >/proc/sys/net/ipv4/ip_forward'
# The tables that iptables has created stay, without rules.
leftovers() {
    host_files 1 | grep -vE '^table ip6? '
    on_host 1 'cat /proc/sys/net/ipv4/ip_forward; iptables -S; iptables -t nat -S'
    on_host 1 'ls /sys/class/net; cut -d " " -f 2 /proc/mounts | grep memories_ || :'
}
leftovers >before

cat >swarm.yaml <<'END'
topology: swarmed
provider: ssh
name: swarm
config:
  hosts: [admin@host1, host2, host3]
  swarm: {manager_nodes: 1, worker_nodes: 1}
  server: {}
  healing: {after: 10s}
END
expect 0 memories deploy swarm.yaml
on_host 2 iptables -S FORWARD | finds '^-P FORWARD ACCEPT'
on_host 2 'docker --version && ctr namespaces create owners'
expect 0 memories scale swarm --worker-nodes 2
equal "$(memories exec swarm --node worker-2 -- cat /etc/hostname)" host3
expect 2 memories scale swarm --worker-nodes 3
contains "$err" "no host is free for worker-3"
expect 0 memories heal swarm --node worker-2 --yes
expect 0 memories scale swarm --worker-nodes 1
for path in memories.guests containerd docker; do on_host 3 test ! -e /var/lib/$path; done

echo "a host without its engine does not run, and the agent starts that"
on_host 2 "systemctl stop 'memories*-dockerd.service'"
expect 0 memories show swarm --json
contains "$out" '"degraded"'
expect 1 memories wait swarm --timeout 1
agent_clock 10
agent_start
wait_until 120 events_have swarm "halted"
expect 0 memories wait swarm --timeout 3m
agent_stop

echo "a silent host ends a change"
host_cut_power 2
expect 1 memories scale swarm --worker-nodes 2 --timeout 200
contains "$err" "neither the machine of worker-1 nor its Docker engine responds"
host_boot 2
expect 0 memories scale swarm --worker-nodes 1

# Docker has lost track of a container with the volume, which must not hold up what follows.
expect 0 memories backup swarm backup
expect 0 memories stop swarm
expect 1 on_host 1 pgrep "'dockerd|memories-server'"
expect 0 memories start swarm
expect 0 memories restore swarm backup --yes
expect 0 memories logs swarm
expect 0 memories delete swarm --yes
expect 1 on_host 1 pgrep "'dockerd|memories-server'"
on_host 1 iptables-save | lacks DOCKER
leftovers | diff before -
equal "$(on_host 2 'cat /proc/sys/net/ipv4/ip_forward; ctr namespaces list --quiet' | xargs)" "1 owners"
