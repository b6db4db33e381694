# shellcheck shell=sh disable=SC2154
# only_login.sh - a cluster behind a jump host, on hosts that let only ssh and each other pass
. "$srcdir/tests/end_to_end/lib/hosts.sh"

tells() { for part; do contains "$(printf %s "$out$err" | tr -s ' \n' ' ')" "$part"; done; }

# try_cluster TOPOLOGY KEYS CLIENT_PORT OPEN_PORTS - the script defines try_client, which gets the variables of `env`
try_cluster() {
    topology=$1 keys=$2 port=$3 open=$4
    # shellcheck disable=SC2119 # these tests have no arguments
    hosts_network
    hosts_start 4
    cd "$test_dir" || exit 1
    printf '%s\n' 'Host host1 host2 host3' 'ProxyJump host4' >>"$hosts_dir/ssh_config"
    for number in 1 2 3; do host_peers=10.0.0.11-10.0.0.13 host_harden $number; done
    echo "{topology: $topology, provider: ssh, config: {hosts: [admin@host1, host2, host3], $keys}}" >cluster.yaml
    expect 0 memories deploy cluster.yaml --name cluster
    tells "Status: running" "-L $port:10.0.0.11:$port" network.operators
    echo "$out$err" | lacks -e "no connection" -e "this machine can't connect"
    for command in show env; do
        expect 0 memories $command cluster
        tells "-L $port:10.0.0.11:$port"
    done
    (eval "$(memories env cluster)" && wait_until 60 try_client)
    equal "$(memories status cluster --json | jq -r .status)" running
    expect 0 memories backup cluster "$topology.backup"
    expect 0 memories restore cluster "$topology.backup"
    on_host 1 nft delete table inet owner
    equal "$(open_ports 4 10.0.0.11)" "$open"
    expect 0 memories delete cluster --yes
}
