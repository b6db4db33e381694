#!/bin/sh
# local.sh - the balancer of local, as the commands show it: its log, accidents, a lost record, joins, and its end
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/local_balancer.sh"

build_shop "$test_dir/shop"
expect 0 memories doctor local
contains "$out" "/haproxy"

is_stopped() { memories show shop --json | resources | finds -x 'balancer stopped'; }
kill_supervisor() { kill -9 "$(cut -d ' ' -f 1 "$MEMORIES_STATE_DIR/local/$id/$1/lock")"; }
is_seen_stopped() { memories status shop >/dev/null 2>&1 && is_stopped; }

lose_records() {
    rm -f "$MEMORIES_STATE_DIR"/memories.db*
    expect 0 memories recover "$id" "$test_dir/shop.yaml" --name shop
    case $err in *"differs from the configuration"* | *"does not exist"*) fail "differs: $err" ;; esac
    expect 0 memories plan --deployment shop "$test_dir/shop.yaml"
    contains "$out" "0 operations"
}

# Nothing is left but the files.
reboot() {
    network=$(memories show shop --json | output network id)
    kill_supervisor balancer
    kill_supervisor nodes/node1
    ip netns del "$network-node1"
    ip netns del "$network"
    wait_until 30 is_seen_stopped
}

join() {
    printf '{topology: standalone, provider: local, config: {isolation: namespace, network: {join: [shop]},
        update: {watch_s: 0}, workload: {command: [sleep, infinity]}}}' >"$test_dir/caller.yaml"
    expect 0 memories deploy "$test_dir/caller.yaml" --name caller
    expect 0 memories exec caller -- curl -sS --noproxy '*' --max-time 100 http://balancer.shop:18080/
    contains "$out" " $(memories show caller --json | output node/node1 address) "
}

walk() {
    shop_config "$1" "$test_dir/shop" true >"$test_dir/shop.yaml"
    expect 0 memories deploy "$test_dir/shop.yaml" --name shop
    id=$(id_in "$out")
    address=$(memories show shop --json | output balancer address)
    serves "$address"
    expect 0 memories logs shop
    contains "$out" "load balancer | ==> haproxy <=="
    contains "$out" "members/node1 is UP"

    begin_load "http://$address:18080/"
    lose_records
    nothing_lost "$1: recover"

    kill_supervisor balancer
    wait_until 30 is_seen_stopped
    expect 0 memories status shop
    contains "$out" "the load balancer is not running"
    expect 0 memories heal shop
    serves "$address"

    expect 0 memories stop shop
    is_stopped || fail "the balancer runs in a stopped deployment"
    expect 0 memories start shop
    serves "$address"

    if [ "$1" = namespace ]; then
        reboot
        expect 0 memories start shop
        serves "$address"
        join
    fi

    expect 0 memories update shop --set network.load_balancer=false
    [ ! -e "$MEMORIES_STATE_DIR/local/$id/balancer" ] || fail "the balancer's directory is left"
    if [ "$1" = namespace ]; then
        expect 2 memories exec caller -- getent hosts balancer.shop
        expect 0 memories delete caller
    fi
    memories logs shop --follow >"$test_dir/followed" &
    follower=$!
    wait_until 30 grep -q '^node1 ' "$test_dir/followed"
    expect 0 memories update shop --set network.load_balancer=true
    serves "$address"
    wait_until 30 grep -q '^load balancer .*members/node1 is UP' "$test_dir/followed"
    kill "$follower"
    wait "$follower" || true

    machine_names "$id" >"$test_dir/names"
    expect 0 memories delete shop
    machine_is_clean "$test_dir/names"
}

walk process
if can_isolate; then walk namespace; else skip_part "no namespaces: $why_not"; fi
