#!/bin/sh
# ended_passwords.sh - neither a successor of an application nor a restore after `recover` brings a password back
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/uses.sh"
cd "$test_dir"

# log_in ROLE PASSWORD
log_in() { (eval "$(memories env db)" && PGPASSWORD=$2 psql -XAtw -U "$1" "$1" -c 'SELECT user'); }
is_refused() {
    expect 2 log_in "$@"
    contains "$err" 'password authentication failed'
}

echo '{name: db, topology: postgres, config: {}}' >db.yaml
echo '{topology: standalone, config: {uses: [db], update: {watch_s: 0}, workload: {command: [sleep, infinity]}}}' >app.yaml
expect 0 memories deploy db.yaml

echo "a new application of the same name gets the data, but another password"
expect 0 memories deploy app.yaml --name shop
sql_of shop 'CREATE TABLE orders AS SELECT 1'
deleted=$(memories run shop -- printenv PGPASSWORD)
equal "$(log_in shop "$deleted")" shop
expect 0 memories delete shop
expect 0 memories deploy app.yaml --name shop
equal "$(sql_of shop 'TABLE orders')" 1
is_refused shop "$deleted"
memories status shop --json | lacks 'new passwords'

echo "a status ends the account of an application that was deleted while the cluster was busy"
set_status() {
    python3 -c 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.argv[2])' \
        "$MEMORIES_STATE_DIR/memories.db" "UPDATE deployments SET status = '$1' WHERE name = 'db'"
}
expect 0 memories deploy app.yaml --name blog
deleted=$(memories run blog -- printenv PGPASSWORD)
set_status interrupted
expect 0 memories delete blog
set_status running
equal "$(log_in blog "$deleted")" blog
expect 0 memories status db
is_refused blog "$deleted"
equal "$(sql_of shop 'TABLE orders')" 1

echo "a recovered application keeps its password, and a recovered cluster gives its successor a new one"
second=$(memories run shop -- printenv PGPASSWORD)
id=$(memories show db --json | jq -er .deployment_id)
shop=$(memories show shop --json | jq -er .deployment_id)
sed 's/^{/{name: shop, /' app.yaml >shop.yaml
rm "$MEMORIES_STATE_DIR"/memories.db*
expect 0 memories recover "$id" db.yaml
expect 0 memories recover "$shop" shop.yaml
expect 0 memories update shop
is_refused shop "$deleted"
equal "$(log_in shop "$second")" shop
expect 0 memories delete shop
rm "$MEMORIES_STATE_DIR"/memories.db*
expect 0 memories recover "$id" db.yaml
expect 0 memories deploy shop.yaml
equal "$(sql_of shop 'TABLE orders')" 1
is_refused shop "$deleted"
is_refused shop "$second"
memories status shop --json | lacks 'new passwords'

echo "a restore after a recovery does not bring rotated passwords back, even if the nodes are off"
first=$(memories env db --json | jq -er .variables.PGPASSWORD)
equal "$(log_in app "$first")" app
expect 0 memories backup db db.backup
# Its index can't be built again.
sql_here "CREATE FUNCTION f(int) RETURNS int IMMUTABLE RETURN 1; CREATE TABLE t AS SELECT 0 n; CREATE INDEX ON t (f(n));
    CREATE OR REPLACE FUNCTION f(int) RETURNS int IMMUTABLE RETURN 1 / \$1"
expect 0 memories backup db bad.backup
expect 0 memories rotate db --passwords
rotated=$(memories env db --json | jq -er .variables.PGPASSWORD)
equal "$(sql_of shop 'TABLE orders')" 1
expect 0 memories delete shop
rm "$MEMORIES_STATE_DIR"/memories.db*
expect 0 memories recover "$id" db.yaml
expect 1 memories restore db bad.backup --yes
equal "$(log_in app "$rotated")" app
expect 0 memories stop db
expect 0 memories restore db db.backup --yes
warnings=$err
is_refused app "$first"
contains "$warnings" 'the restore sets new passwords'
equal "$(sql_here 'SELECT user')" app
