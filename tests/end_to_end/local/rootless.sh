#!/bin/sh
# rootless.sh - namespace isolation for an ordinary user: a consensus, a swarm and a load balancer, from deploy to delete
#
# As root it makes a user for that, with ranges of ids, and removes it in the end.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/local_balancer.sh"
. "$srcdir/tests/end_to_end/lib/other_user.sh"
. "$srcdir/tests/end_to_end/lib/redis.sh"

for program in etcd dockerd iptables ip nft newuidmap setpriv curl python3; do
    command -v "$program" >/dev/null ||
        skip "$program is not installed (apt-get install etcd-server docker.io iptables iproute2 nftables uidmap util-linux curl python3)"
done

# field JSON EXPRESSION - of a document d
field() { printf '%s' "$1" | python3 -c 'import json, sys
d = json.load(sys.stdin)
print(eval(sys.argv[1]))' "$2"; }
status() { memories status "$1" --json; }
is_running() { [ "$(field "$(status "$1")" "d['status']")" = running ]; }
is_stopped() { [ "$(field "$(status "$1")" "d['status']")" = stopped ]; }
holder_of() { cut -d ' ' -f 1 "$MEMORIES_STATE_DIR/local/$1/rootless/lock"; }
api_answers() { curl -fsS --max-time 20 -o /dev/null "http://$1/healthz" 2>/dev/null; }

# lose_namespaces ID - as a restart of the machine does it: the process that keeps them is killed
lose_namespaces() {
    kill -9 "$(holder_of "$1")"
    wait_until 30 is_stopped "$1"
    expect 0 memories start "$1"
    is_running "$1" || fail "$1 does not run: $(status "$1")"
}

delete_all_of() {
    machine_names "$1" >"$test_dir/names"
    machine_has "$test_dir/names" process port file
    expect 0 memories delete "$1"
    wait_until 30 no_process_of "$test_dir/names"
    machine_is_clean "$test_dir/names"
}
no_process_of() { machine_traces "$1" | lacks '^process '; }

walk_consensus() {
    expect 0 memories deploy "$example" --provider local --set isolation=namespace
    id=$(id_in "$out")
    now=$(status "$id")
    equal "$(field "$now" "d['status']")" running
    # By the loopback address that status tells, with the deployment's certificate and not without.
    address=$(field "$now" "d['members'][0]['address']")
    secrets=$MEMORIES_STATE_DIR/secrets/$id
    health=$(curl -sS --max-time 60 --cacert "$secrets/ca.crt" --cert "$secrets/client.crt" --key "$secrets/client.key" \
        "$address/health")
    contains "$health" '"health":"true"'
    ! curl -sS --max-time 60 -k "$address/health" 2>/dev/null || fail "$address answers without a certificate"
    # Within the namespaces, and from outside: etcd's own client finds all members.
    expect 0 memories exec "$id" --node node2 -- hostname
    equal "$out" node2
    expect 0 memories restart "$id" --service etcd
    if command -v etcdctl >/dev/null; then
        memories env "$id" >"$test_dir/variables"
        expect 0 sh -c '. "$1" && exec etcdctl endpoint status --cluster' sh "$test_dir/variables"
        equal "$(echo "$out" | wc -l)" 3
    else
        skip_part "etcdctl is not installed"
    fi
    lose_namespaces "$id"
    delete_all_of "$id"
}

walk_swarm() {
    cat >"$test_dir/swarm.yaml" <<'YAML'
topology: swarmed
provider: local
config:
  swarm: {manager_nodes: 1, worker_nodes: 2, min_nodes: 1}
YAML
    chmod 644 "$test_dir/swarm.yaml"
    expect 0 memories deploy "$test_dir/swarm.yaml"
    id=$(id_in "$out")
    now=$(status "$id")
    equal "$(field "$now" "d['status']")" running
    equal "$(field "$now" "sorted(s['running'] for s in d['services'])")" "[1, 2, 3]"
    case $now in *"stores no notes"*) fail "the server lacks something: $now" ;; esac
    for address in $(field "$now" "' '.join(next(s for s in d['services'] if s['name'] == 'memories-api')['addresses'])"); do
        wait_until 20 api_answers "$address"
    done
    expect 0 memories scale "$id" --worker-nodes 3
    equal "$(field "$(status "$id")" "d['worker_count']")" 3
    expect 0 memories scale "$id" --worker-nodes 2
    equal "$(field "$(status "$id")" "d['worker_count']")" 2
    expect 0 memories stop "$id"
    is_stopped "$id" || fail "not stopped: $(status "$id")"
    expect 0 memories start "$id"
    is_running "$id" || fail "not running: $(status "$id")"
    lose_namespaces "$id"
    delete_all_of "$id"
}

walk_balancer() {
    build_shop "$test_dir/shop"
    shop_config namespace "$test_dir/shop" '{internal: true}' >"$test_dir/shop.yaml"
    chmod a+rX "$test_dir/shop" "$test_dir/shop.yaml"
    if [ "$(cat /proc/sys/net/ipv4/ip_unprivileged_port_start)" -gt 80 ]; then
        expect 1 memories deploy "$test_dir/shop.yaml" --set 'network.load_balancer.ports=[{port: 80, to: 18080}]'
        contains "$err" "config.network.load_balancer: only root can listen on port 80"
        for balancer in true false; do
            expect 1 memories plan "$test_dir/shop.yaml" --set network.domain=shop.test --set network.load_balancer=$balancer
            contains "$err" "sysctl net.ipv4.ip_unprivileged_port_start=80"
        done
    fi
    expect 0 memories deploy "$test_dir/shop.yaml"
    id=$(id_in "$out")
    address=$(memories show "$id" --json | output balancer address)
    serves "$address"
    contains "$out" " 192.0.0.8 "
    begin_load "http://$address:18080/"
    expect 0 memories update "$id" --set 'network.load_balancer.ports=[18080, {port: 18081, to: 18080}]'
    expect 0 curl -fsS --noproxy '*' --max-time 100 "http://$address:18081/"
    nothing_lost "without root: a port is added"
    lose_namespaces "$id"
    serves "$address"
    delete_all_of "$id"
}

walk_redis() {
    build_redis "$tree/plugins"
    deploy_redis namespace process
    expect 0 memories delete app
    expect 0 memories delete cache
}

# What is missing is told before anything is there.
refuse_without_ranges() {
    usermod --del-subuids 0-4294967294 "$user"
    expect 1 memories deploy "$example" --provider local --set isolation=namespace
    contains "$err" "a range of 65536 subordinate ids for $user in /etc/subuid"
    contains "$err" "usermod --add-subuids"
    [ ! -e "$MEMORIES_STATE_DIR/local" ] || fail "something was made: $(find "$MEMORIES_STATE_DIR/local")"
}

example=$srcdir/examples/consensus.yaml
[ "$(id -u)" -ne 0 ] || become_a_user
memories plan "$example" --provider local --set isolation=namespace >"$test_dir/out" \
    2>"$test_dir/err" || skip "$(sed -n 's/^memories: //p' "$test_dir/err" | sed -n 1p)"
if [ -n "$user" ] && command -v redis-server >/dev/null; then walk_redis; else skip_part "Redis needs root and redis-server"; fi
walk_consensus
walk_balancer
walk_swarm
[ -z "$user" ] || refuse_without_ranges
