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
memories status shop --json | lacks 'other passwords'

echo "a restore after a recovery does not bring rotated passwords back, even if the nodes are off"
first=$(memories env db --json | jq -er .variables.PGPASSWORD)
equal "$(log_in app "$first")" app
expect 0 memories backup db db.backup
expect 0 memories rotate db --passwords
equal "$(sql_of shop 'TABLE orders')" 1
expect 0 memories delete shop
id=$(memories show db --json | jq -er .deployment_id)
rm "$MEMORIES_STATE_DIR"/memories.db*
expect 0 memories recover "$id" db.yaml
expect 0 memories stop db
expect 0 memories restore db db.backup --yes
warnings=$err
is_refused app "$first"
contains "$warnings" 'the restore sets new ones'
equal "$(sql_here 'SELECT user')" app
