#!/bin/sh
# gateways_booted.sh - without a balancer the gateways serve on the real ports, and all their addresses are printed
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"

hosts_network
hosts_start 4
cd "$test_dir" || exit 1
build_shop app/shop
write_site shop.example rsa:2048

# status_logs_in NAME TIMES [WORD]: the relays don't count
status_logs_in() {
    : >"$hosts_dir/ssh_calls"
    expect 0 memories status "$1"
    contains "$out" "${3:-running}"
    equal "$(grep -cvE -e '(^| )-[GO] ' -e 'exec env PATH=' "$hosts_dir/ssh_calls")" "$2"
}
answers() { equal "$(curl -sSk -m 30 "$1" | cut -d ' ' -f 1,3)" "$2 10.0.0.1"; }

echo "a standalone: on a port of root's, and on the program's own"
cat >shop.yaml <<'END'
topology: standalone
provider: ssh
name: shop
config:
  hosts: [host1, host2]
  update: {watch_s: 0}
  network:
    load_balancer:
      ports: [8080, {port: 443, to: 8080, certificate: "secret:site"}]
  workload:
    directory: ./app
    command: ["%p/shop", "%a", "8080", one]
    ports: [8080]
    health: {path: /, start_period_s: 0}
END
expect 0 memories deploy shop.yaml --secret site=site.pem
contains "$out" https://10.0.0.11:443
contains "$err" 'DNS record'
answers https://10.0.0.11 one
status_logs_in shop 1
begin_load http://10.0.0.11:8080
expect 0 memories update shop --set 'workload.command[3]=two'
expect 1 memories update shop --set 'workload.command[3]=crash'
answers http://10.0.0.11:8080 two
expect 0 memories update shop --set 'network.load_balancer.ports[1].port=444'
answers https://10.0.0.11:444 two
nothing_lost "a good version, a broken one, another port"

echo "that one login tells of the programs too"
pid=$(on_host 1 "systemctl show --value --property MainPID 'memories*-workload.service'")
on_host 1 kill -STOP "$pid"
status_logs_in shop 1 suspended
on_host 1 kill -CONT "$pid"

echo "on another host"
expect 0 memories heal shop --node node1 --allow-data-loss
contains "$err" "10.0.0.12 now runs a gateway"
contains "$err" "10.0.0.11 no longer runs a gateway"
answers http://10.0.0.12:8080 two
expect 0 memories delete shop

# all_serve NAME HOST…
all_serve() {
    name=$1
    shift
    connect "$name"
    shown=$(memories show "$name" | grep '^Gateway:')
    status_logs_in "$name" $#
    for number; do
        url=https://$(host_address "$number"):8000
        contains "$shown" "$(host_address "$number")"
        contains "$out" "Endpoint: $url"
        wait_until 30 has_note
    done
    url=
}
has_note() { [ "$(call GET /v1/memories/hail)" = 200 ]; }

# deploy_cluster TOPOLOGY KEYS: on the hosts 2 and 3, with a spare one
deploy_cluster() {
    echo "{topology: $1, provider: ssh, config: {hosts: [host2, host3, host4], server: {}, $2}}" >"$1.yaml"
    expect 0 memories deploy "$1.yaml" --name notes --set network.load_balancer=true
    connect notes
    remember hail 'Hail on the maize'
    all_serve notes 2 3
}

echo "a consensus"
deploy_cluster consensus 'consensus: {min_nodes: 2}'
expect 0 memories heal notes --node node2
all_serve notes 2 4
expect 0 memories delete notes

echo "a swarm, whose worker has the notes"
deploy_cluster swarmed 'swarm: {manager_nodes: 1, worker_nodes: 1}'
expect 0 memories backup notes notes.backup
expect 0 memories heal notes --node worker-1 --allow-data-loss
expect 0 memories restore notes notes.backup
all_serve notes 2 4
