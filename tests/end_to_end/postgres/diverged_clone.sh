#!/bin/sh
# diverged_clone.sh - a clone whose first start fails does not diverge
#
# Patroni would recover it as if it were a crashed primary. Here the start fails with the programs of a newer version.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/postgres_newer.sh"
with_newer_postgresql
. "$srcdir/tests/end_to_end/lib/postgres.sh"
cd "$test_dir" || exit 1

mount -t tmpfs hidden "/usr/lib/postgresql/$newer_version/bin"
echo '{name: db, topology: postgres}' >db.yaml
expect 0 memories deploy db.yaml
umount "/usr/lib/postgresql/$newer_version/bin"

standby=$(postgres_node db standby)
postgres_kill_node db "$standby"
rm -r "$(postgres_output db "$standby" data_directory)/postgres/data"
expect 0 memories heal db --timeout 150
echo "$out$err" | lacks 'has diverged'
postgres_sql db 'CREATE TABLE orders AS SELECT 1'
expect 0 memories action db switchover to="$standby"
equal "$(postgres_sql db 'TABLE orders')" 1
