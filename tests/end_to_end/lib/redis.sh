# shellcheck shell=sh
# redis.sh - the steps of a deployment `cache` of local/topology-redis.c, and of its user `app`

# build_redis DIRECTORY: the topology goes there, and the two configurations into $test_dir
build_redis() {
    # shellcheck disable=SC2046 # words
    ${CC:-cc} -Wall -Werror -D_GNU_SOURCE -shared -fPIC -I"$srcdir/include" -o "$1/topology-redis.so" \
        "$srcdir/tests/end_to_end/local/topology-redis.c" "$builddir/sdk/kit/libmemories-kit.a" $(pkg-config --cflags --libs json-c)
    echo '{name: cache, topology: redis, config: {update: {watch_s: 0}}}' >"$test_dir/cache.yaml"
    echo '{name: app, topology: standalone, config: {uses: [cache], update: {watch_s: 0},
        workload: {command: [sleep, infinity], stop_timeout_ms: 100}}}' >"$test_dir/app.yaml"
    chmod a+r "$1/topology-redis.so" "$test_dir/cache.yaml" "$test_dir/app.yaml"
}

redis_address() { memories status cache --json | jq -r ".members[] | select(.name == \"$1\").address"; }
redis_password() { memories env cache --json | jq -r .variables.REDISCLI_AUTH; }
# shellcheck disable=SC2016 # for the node's shell
from_app() { memories run app -- sh -c 'timeout 5 redis-cli -u "$REDIS_URL" "$@"' sh "$@"; }
app_writes() { [ "$(from_app SET mark "$1")" = OK ]; }

# deploy_redis ISOLATION ISOLATION_OF_THE_USER
deploy_redis() {
    echo "members reach each other, and themselves, at their public addresses"
    expect 0 memories deploy "$test_dir/cache.yaml" --set "isolation=$1" --timeout 120
    expect 0 memories exec cache --node node2 -- timeout 20 redis-cli -h "$(redis_address node2)" -p 7379 PING
    contains "$out" NOAUTH

    echo "client_ports let in a user, whose route finds the primary"
    [ "$1" = process ] || ! timeout 1 redis-cli -h "$(redis_address node1)" -p 7379 PING || fail "the port is open"
    expect 0 memories deploy "$test_dir/app.yaml" --set "isolation=$2"
    wait_until 30 app_writes first
}
