#!/bin/sh
# young_primary.sh - a primary is lost before Patroni has recorded a synchronous standby: heal brings back every commit
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"
command -v etcdctl >/dev/null || skip "etcdctl is not installed (apt-get install etcd-client)"

echo '{topology: postgres, provider: local, config: {isolation: process}}' >"$test_dir/db.yaml"
expect 0 memories deploy "$test_dir/db.yaml" --name db
postgres_sql db 'CREATE TABLE orders AS SELECT generate_series(1, 5000)'
primary=$(postgres_node db primary) standby=$(postgres_node db standby)
directory=$(dirname "$(postgres_output db "$primary" data_directory)")
tls=$(dirname "$(postgres_output db "$standby" data_directory)")/config/tls
set -- etcdctl --cacert "$tls/ca.crt" --cert "$tls/node.crt" --key "$tls/node.key" \
    --endpoints "$(postgres_output db "$standby" address):2379"
key=$("$@" get --prefix --keys-only / | matching '/sync$')

# The primary's lock outlives it by 20 s: time enough to write what Patroni does at a promotion.
postgres_kill_node db "$primary"
rm -rf "$directory"
wait_until 15 "$@" put "$key" "{\"leader\": \"$primary\", \"sync_standby\": null}"

expect 0 memories heal db --verbose
contains "$err" "the most up-to-date standby, to primary"
wait_until 60 postgres_is_settled db
equal "$(postgres_sql db 'SELECT count(*) FROM orders')" 5000
