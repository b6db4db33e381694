#!/bin/sh
# full_disk.sh - the log that is kept follows the disk, and a disk that fills leaves a way to drop a table
if [ $# -eq 1 ] && unshare --mount true; then exec unshare --mount sh "$0" "$1" alone; fi
. "${srcdir:-.}/tests/env.sh"
[ "$(id -u)" = 0 ] || skip "not root"
. "$srcdir/tests/end_to_end/lib/either_postgres.sh"

nodes=$MEMORIES_STATE_DIR/local
mkdir -p "$nodes"
mount -t tmpfs -o size=2G,mode=700 disk "$nodes"
unmount() { delete_deployments && umount -l "$nodes"; }
at_exit unmount
deploy_db ''
equal "$(sql 'SHOW max_wal_size')" 204MB
[ "$kind" = node ] || wait_until 10 says 'SHOW wal_keep_size' 102MB
equal "$(sql "SELECT pg_size_bytes(current_setting('shared_buffers')) * 3 / 1048576 -
    pg_size_bytes(current_setting('effective_cache_size')) / 1048576 BETWEEN -3 AND 0")" t

started=$(sql 'SELECT pg_postmaster_start_time()')
sql 'CREATE TABLE orders AS SELECT 7; CREATE TABLE junk (line text)'
expect 2 sql "DO \$\$ BEGIN LOOP INSERT INTO junk SELECT repeat('x', 1900) FROM generate_series(1, 5000); END LOOP; END \$\$"
# The three nodes share this disk, so one's reserve would be room for the others. Standbys may still be writing.
take_space() { fallocate -l $(($(df --output=avail -B1 "$nodes" | tr -cd 0-9) - 90000000)) "$nodes/other"; }
wait_until 30 take_space
is_told() { memories logs db | finds "the disk is full"; }
wait_until 30 is_told
if [ "$kind" = node ]; then
    wait_until 10 says 'SHOW transaction_read_only' on
    expect 1 sql 'INSERT INTO orders VALUES (8)'
    expect 0 memories backup db db.backup
fi
as_superuser 'BEGIN READ WRITE; DROP TABLE junk; COMMIT'
rm "$nodes/other"
wait_until 30 sql 'INSERT INTO orders VALUES (8)'
equal "$(sql 'SELECT pg_postmaster_start_time()')" "$started"
