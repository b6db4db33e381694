#!/bin/sh
# applications.sh - an application's database moves to a cluster on local, and it goes on with another primary
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/uses.sh"

mkdir "$test_dir/work"
cd "$test_dir/work" || exit 1
cat >shop.yaml <<'END'
name: shop
topology: standalone
config:
  workload:
    database: postgresql
    release: psql "$DATABASE_URL" -c 'CREATE TABLE IF NOT EXISTS orders (id serial, item text)'
    services: {web: python3 -m http.server --bind %a $PORT}
END
echo '{name: db, topology: postgres}' >db.yaml
expect 0 memories deploy shop.yaml
expect 0 memories run shop -- psql -qc "INSERT INTO orders (item) VALUES ('tea')"
expect 0 memories deploy db.yaml

expect 0 memories run shop -- psql -qc 'ALTER DATABASE app SET default_transaction_read_only = on'
expect 0 memories restart shop
memories run shop -- pg_dump --no-owner --no-acl >shop.sql </dev/null
eval "$(memories env db)"
expect 0 psql --quiet --single-transaction --set ON_ERROR_STOP=1 --file shop.sql
expect 0 memories update shop --set workload.database=null --set 'uses=[db]'
echo "$err" | lacks "the same data"
equal "$(sql_of shop 'TABLE orders')" '1|tea'

echo "a second user is warned that it shares the data, and a reader of changes that its slot does not last"
echo '{name: staging, topology: standalone, config: {uses: [db], workload: {command: [sleep, "9"]}}}' >staging.yaml
expect 0 memories plan staging.yaml
contains "$err" "shop uses db already, and both will work on the same data"
memories plan shop --set workload.environment.A=b 2>&1 | lacks "the same data"
expect 0 memories plan db --set postgres.parameters.wal_level=logical
contains "$err" "logical replication slots are lost"

expect 0 memories action db switchover
equal "$(sql_of shop "INSERT INTO orders (item) VALUES ('milk') RETURNING id")" 2
equal "$(sql_of shop 'SELECT user, ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()')" 'app|t'
expect 3 memories update shop --set workload.database=postgresql
contains "$err" "both this key and config.uses"

memories status shop 2>&1 | lacks "uses as"
