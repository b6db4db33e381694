#!/bin/sh
# data_loss.sh - the last copy is kept and can be saved; lost data can be given up
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/postgres_data.sh"

deploy_here
back_up_green

echo "one copy is left, on a node whose PostgreSQL can't start without etcd"
empty 'etcd postgres' node2 node3
expect 1 memories heal one --node node1
expect 0 memories backup one "$test_dir/rescued.backup"
expect 0 memories restore one "$test_dir/rescued.backup"
has_colour red

echo "none is left"
empty postgres/data node1 node2 node3
expect 0 memories heal one --allow-data-loss
query "CREATE TABLE colour AS SELECT 'blue' AS name"
has_colour blue
