#!/bin/sh
# The commands of docs/internals/archive-by-hand.md restore files, SQLite and PostgreSQL without memories.
# shellcheck disable=SC2086 # $secrets are words
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
cd "$test_dir" || exit
archive=$test_dir/archive
[ "$(id -u)" = 0 ] || skip "not root"
sqlite() { python3 -c 'import sqlite3, sys; print(*sqlite3.connect(sys.argv[1], isolation_level=None).execute(sys.argv[2]))' "$@"; }

prepare_cheap_archive "$archive"
write_shop 1 "to: $archive, every: 2s" 'postgres: {parameters: {max_prepared_transactions: 1}}'
expect 0 memories deploy shop.yaml $secrets
data=$MEMORIES_STATE_DIR/local/$(status_of shop .deployment_id)/nodes/node1/data
echo old >"$data/removed"
sqlite "$data/a b.db" 'CREATE TABLE t AS SELECT 1'
mkdir -m 751 "$data/cache"
sqlite "$data/cache/other.db" 'CREATE TABLE t AS SELECT 1'
await_archive shop
mv "$data/removed" "$data/new upload"
sqlite "$data/a b.db" 'INSERT INTO t VALUES (2)'
sql_of shop "BEGIN; INSERT INTO orders (item) VALUES ('tea'); PREPARE TRANSACTION 'order'"
sql_of shop "COMMIT PREPARED 'order'"
expect 0 memories delete shop --yes

chmod 755 "$test_dir"
sed -n "/^\`\`\`sh/,/^\`\`\`/ { /^\`/d; s,/srv/,$test_dir/,g; p; }" "$srcdir/docs/internals/archive-by-hand.md" >recipe
stop_server() { [ ! -e "$test_dir/rescue/database/postmaster.pid" ] || kill -QUIT "$(head -n 1 "$test_dir/rescue/database/postmaster.pid")"; }
at_exit stop_server
expect 0 env HOME="$test_dir" bash -e recipe
equal "$(cat 'rescue/files/new upload')" old
test ! -e rescue/files/removed
equal "$(stat -c %a rescue/files/cache)" 751
equal "$(sqlite 'rescue/files/a b.db' 'SELECT * FROM t')" '(1,) (2,)'
contains "$(cat rescue/app.sql)" tea
contains "$(cat rescue/database/replay.log)" 'last completed transaction'
