#!/bin/sh
# rewind.sh - a previous primary whose pg_rewind has failed is not waited for, and `heal` gives the node a new copy
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"
cd "$test_dir" || exit 1

echo '{name: db, topology: postgres}' >db.yaml
expect 0 memories deploy db.yaml
postgres_sql db 'CREATE TABLE orders AS SELECT 1'
previous=$(postgres_node db primary)
postgres_kill_node db "$previous"
wait_until 120 postgres_primary_is_not db "$previous"
postgres_sql db 'INSERT INTO orders VALUES (2)'

# pg_rewind lists all files of the primary.
obstacle=$(postgres_output db "$(postgres_node db primary)" data_directory)/postgres/data/unreadable
mkdir -m 0 "$obstacle"
expect 1 memories start db --timeout 150
contains "$err" "memories: $previous: the standby's write-ahead log has diverged from the primary's"
contains "$err" "memories heal"
memories status db | finds -F "gives the node a new copy"

rmdir "$obstacle"
expect 0 memories heal db --timeout 300
expect 0 memories action db switchover to="$previous"
equal "$(postgres_sql db 'TABLE orders' | xargs)" "1 2"
