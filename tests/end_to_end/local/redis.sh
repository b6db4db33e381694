#!/bin/sh
# redis.sh [ISOLATION [OF_THE_USER]] - a cluster that speaks no HTTP: its users, its balancer, and the rotation of its password
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/redis.sh"
for program in redis-server haproxy jq nft; do
    command -v $program >/dev/null || skip "$program is not installed"
done
isolation=${1:-$([ "$(id -u)" = 0 ] && echo namespace || echo process)}
mkdir "$test_dir/redis"
build_redis "$test_dir/redis"
MEMORIES_PLUGIN_PATH=$MEMORIES_PLUGIN_PATH:$test_dir/redis
cd "$test_dir"

leader() { memories status cache --json | jq -r .leader_node; }
# say NODE PASSWORD WORD…
say() (
    address=$(redis_address "$1")
    export REDISCLI_AUTH="$2"
    shift 2
    redis-cli --tls --insecure -h "$address" -p 7380 "$@" 2>&1
)
has_other_leader() { memories status cache --json | jq -e ".leader_node and .leader_node != \"$1\"" >/dev/null; }
fail_over() {
    former=$(leader)
    successor=$([ "$former" = node1 ] && echo node2 || echo node1)
    equal "$(say "$successor" "$(redis_password)" REPLICAOF NO ONE)" OK
    equal "$(say "$former" "$(redis_password)" REPLICAOF "$(redis_address "$successor")" 7379)" OK
    wait_until 30 has_other_leader "$former"
}
balancer_writes() { [ "$(REDISCLI_AUTH=$(redis_password) timeout 5 redis-cli -h "$balancer" -p 7379 SET other "$1")" = OK ]; }
plan_is_empty() {
    expect 0 memories plan cache
    contains "$out" ': 0 operations'
}

deploy_redis "$isolation" "${2:-$isolation}"
plan_is_empty
expect 3 memories plan app --set workload.database=postgresql
contains "$err" "both workload.database and a route"

echo "the route and a balancer follow the primary, by a check with the password"
expect 0 memories update cache --set network.load_balancer=true
balancer=$(redis_address node1 | sed 's/[0-9]*$/3/')
wait_until 30 balancer_writes 1
fail_over
wait_until 30 app_writes second
wait_until 30 balancer_writes 2

echo "a rotation that is killed goes on; meanwhile the former password works"
old=$(redis_password)
has_swapped() { [ "$(cat "$MEMORIES_STATE_DIR"/secrets/redis-*/tokens/password)" != "$old" ]; }
memories rotate cache --passwords >rotation.log 2>&1 &
rotation=$!
wait_until 120 has_swapped
kill -9 $rotation
wait $rotation || :
wait_until 60 memories resume cache
memories status cache 2>&1 | finds "a password rotation is unfinished"
wait_until 30 app_writes third
expect 0 memories rotate cache --passwords
new=$(redis_password)
for node in node1 node2 node3; do
    contains "$(say $node "$old" PING)" WRONGPASS
    equal "$(say $node "$new" GET mark)" third
done
wait_until 30 app_writes fourth
wait_until 30 balancer_writes 3
memories status cache 2>&1 | lacks "unfinished"
memories status app 2>&1 | lacks "new passwords"
plan_is_empty

echo "no password is shown or stored"
{
    cat "$MEMORIES_STATE_DIR"/memories.db* rotation.log
    memories status cache --trace-plugin redis 2>&1
    for name in cache app; do memories show $name --json; memories plan $name --json; memories logs $name; done
} >all
lacks -a "$old" <all
lacks -a "$new" <all

echo "the provider's balancer makes a check without a password itself, here by TLS"
expect 0 memories update cache --set open_check=true
primary_of_balancer_is() {
    (cd "$MEMORIES_STATE_DIR"/local/redis-*/balancer/data && python3 -c 'import socket
connection = socket.socket(socket.AF_UNIX)
connection.connect("stats.sock")
connection.sendall(b"show stat\n")
print(connection.makefile().read())') | awk -F , '/^primary-7379,node.*,UP/ { printf "%s", $2 }' | finds -x "$1"
}
wait_until 30 primary_of_balancer_is "$(leader)"
wait_until 30 balancer_writes 4

echo "a topology that names no tokens for it is refused"
! memories rotate app --passwords 2>refusal || fail "it is not refused"
finds "the topology standalone does not declare" <refusal
expect 0 memories delete app
