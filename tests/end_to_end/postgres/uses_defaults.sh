#!/bin/sh
# uses_defaults.sh - an application finds its data again, whichever defaults it has
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/uses.sh"
cd "$test_dir"

echo '{name: db, topology: postgres, config: {defaults: "1.0"}}' >db.yaml
echo '{topology: standalone, config: {uses: [db], update: {watch_s: 0}, workload: {command: [sleep, infinity]}}}' >app.yaml
# deploy_app NAME DEFAULTS
deploy_app() { expect 0 env MEMORIES_DEFAULTS="$2" memories deploy app.yaml --name "$1"; }
have_their_data() {
    equal "$(sql_of shop 'SELECT current_database(), * FROM orders')" 'app|1'
    equal "$(sql_of blog 'SELECT current_database(), * FROM posts')" 'blog|2'
}

expect 0 memories deploy db.yaml
deploy_app shop 1.0
deploy_app blog 1.1
contains "$err" 'defaults: "1.0"'
sql_of shop 'CREATE TABLE orders AS SELECT 1'
sql_of blog 'CREATE TABLE posts AS SELECT 2'

echo "only the defaults 1.1 have a gateway"
memories run shop -- printenv DATABASE_URL | finds ':5432,.*:5432/app?.*target_session_attrs=read-write'
memories run shop -- env | lacks JDBC
equal "$(memories run blog -- printenv PGHOST)" 127.0.0.1

echo "other defaults switch no database"
expect 0 memories update shop --set 'defaults="1.1"'
expect 0 memories update blog --set 'defaults="1.0"'
have_their_data

echo "nor does a new deployment of the same name"
expect 0 memories delete shop
expect 0 memories delete blog
expect 0 memories update db --set 'defaults="1.1"'
deploy_app shop 1.1
deploy_app blog 1.0
have_their_data

echo "nor does the loss of all records"
for name in db shop blog; do memories show $name --json | jq -er .deployment_id >$name.id; done
rm "$MEMORIES_STATE_DIR"/memories.db*
expect 0 memories recover "$(cat db.id)" db.yaml
for name in shop blog; do
    expect 0 memories recover "$(cat $name.id)" app.yaml --name $name
    expect 0 memories update $name
done
have_their_data

echo "the cluster's defaults decide whether its users prevent its deletion"
expect 0 memories update db --set 'defaults="1.1"'
expect 1 memories delete db
contains "$err" 'defaults: "1.0"'
expect 0 memories update db --set 'defaults="1.0"'
expect 0 memories delete db
contains "$err" "uses db, and loses the data that it stores there"
