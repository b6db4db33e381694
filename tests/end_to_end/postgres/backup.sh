#!/bin/sh
# backup.sh - a cluster that has lost its data begins no new ones, and gets them back from a backup
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/postgres_data.sh"

deploy_here
query 'CREATE EXTENSION citext; ALTER DATABASE app SET role = app'
query "CREATE TABLE own (n int CHECK (session_user = 'app')); INSERT INTO own VALUES (1)"
back_up_green
tail -n +3 "$backup" | gzip -d | finds -x green

empty postgres/data node1 node2 node3
contains "$(told .message)" "memories restore"
expect 2 query 'SELECT 1'
expect 1 memories backup one "$backup"
contains "$err" "no node reports"

restore_green
query 'DROP EXTENSION citext'
