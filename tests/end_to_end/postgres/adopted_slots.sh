#!/bin/sh
# adopted_slots.sh - with the defaults 1.0 a client's logical slot survives updates, until the client drops it
. "${srcdir:-.}/tests/env.sh"
set -- cluster
. "$srcdir/tests/end_to_end/lib/either_postgres.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"

create_slot() { as_superuser "SELECT pg_create_logical_replication_slot('$1', 'test_decoding')"; }
# all_nodes_have SLOTS
all_nodes_have() {
    for node in node1 node2 node3; do
        directory=$(postgres_output db $node data_directory)/postgres/data/pg_replslot
        [ "$(find "$directory" -mindepth 1 -maxdepth 1 ! -name 'node*' -printf '%f\n' | sort | xargs)" = "$1" ] || return
    done
    postgres_is_settled db
}

export MEMORIES_DEFAULTS=1.0
deploy_db 'parameters: {wal_level: logical}, slots: {named: {database: app, plugin: test_decoding}}'
sql 'CREATE TABLE orders (n int)'
create_slot feed
create_slot brief
sql 'INSERT INTO orders VALUES (1)'
wait_until 90 all_nodes_have "brief feed named"

echo "a dropped slot is not created again"
as_superuser "SELECT pg_drop_replication_slot('brief')"
wait_until 60 all_nodes_have "feed named"

echo "a slot that leaves postgres.slots is dropped, and the adopted one stays, also with the defaults 1.1"
echo '{name: db, topology: postgres, config: {postgres: {parameters: {wal_level: logical}}}}' >db.yaml
expect 0 memories update db db.yaml
wait_until 60 all_nodes_have feed
sql 'INSERT INTO orders VALUES (2)'
expect 0 memories update db --set 'defaults="1.1"'
wait_until 60 all_nodes_have feed
equal "$(as_superuser "SELECT right(data, 1) FROM pg_logical_slot_get_changes('feed', NULL, NULL) WHERE data ~ 'INSERT'" | xargs)" "1 2"
