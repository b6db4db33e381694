#!/bin/sh
# slots.sh - a logical slot outlives a switchover or is refused, and a standby whose log is gone comes back by itself
. "${srcdir:-.}/tests/env.sh"
set -- cluster
. "$srcdir/tests/end_to_end/lib/either_postgres.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"

deploy_db 'slots: {feed: {database: app, plugin: test_decoding}}, parameters: {wal_keep_size: 32MB, max_slot_wal_keep_size: 160MB}'
as_superuser "SELECT pg_create_logical_replication_slot('unnamed', 'test_decoding')"
wait_until 30 says "SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'logical'" feed
memories logs db --service patroni | finds "the logical slot unnamed is refused"
sql 'CREATE TABLE orders (n int)'
for n in 1 2; do
    sql "INSERT INTO orders VALUES ($n)"
    wait_until 90 postgres_is_settled db
    expect 0 memories action db switchover
done
equal "$(as_superuser "SELECT right(data, 1) FROM pg_logical_slot_get_changes('feed', NULL, NULL) WHERE data ~ 'INSERT'" | xargs)" "1 2"

# is_away_for SEGMENTS - and longer than its key in etcd lasts
is_away_for() {
    wait_until 90 postgres_is_settled db
    away=$(postgres_node db standby)
    postgres_kill_node db "$away"
    wait_until 60 is_forgotten
    for _ in $(seq "$1"); do as_superuser 'INSERT INTO orders VALUES (3); SELECT pg_switch_wal(); CHECKPOINT' >/dev/null; done
    expect 0 memories start db
    wait_until 90 postgres_is_settled db
}
is_forgotten() {
    curl -sk "https://$(postgres_output db "$(postgres_node db primary)" address):8008/cluster" | lacks "\"$away\""
}
is_away_for 6
memories logs db --service patroni | lacks "copying its data again"
is_away_for 14
memories logs db --service patroni | finds "copying its data again"
memories status db 2>&1 | finds "the logical replication slot feed has lost its write-ahead log"
