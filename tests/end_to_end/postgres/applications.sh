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
    directory: app
    services:
      web: python3 -m http.server --bind %a $PORT
      worker: psql "$DATABASE_URL" -XAtc 'SELECT user' >%d/role && exec flock %d/working sleep 100000
END
mkdir app
touch app/index.html
is_idle() { memories exec shop -- flock -n working true; }
works_as() { ! is_idle && [ "$(memories exec shop -- cat role)" = "$1" ]; }
echo '{name: db, topology: postgres}' >db.yaml
expect 0 memories deploy shop.yaml
expect 0 memories run shop -- psql -qc "INSERT INTO orders (item) VALUES ('tea')"
expect 0 memories deploy db.yaml

memories run shop -- psql -qc 'CREATE EXTENSION citext' -c 'CREATE DATABASE queue' -c "ALTER ROLE app SET timezone = 'Asia/Tokyo'" \
    -c 'CREATE TABLE parts (id int PRIMARY KEY REFERENCES parts)'
memories run shop -- psql queue -qc 'CREATE TABLE tasks AS SELECT 7'
move() { memories update shop --set workload.database=null --set 'uses=[db]' "$@"; }

echo "if the update fails after the copy, the node's database goes on, and the stale copy is never used"
expect 1 move --set workload.release=/bin/false
equal "$(sql_of shop "UPDATE orders SET item = 'green tea' RETURNING user")" app
wait_until 30 works_as app
expect 1 move
contains "$err" "its database shop has tables already"
for name in queue shop; do expect 0 memories action db drop database=$name; done

echo "requests wait, and no program runs without its database"
eval "$(memories env shop | grep MEMORIES_ENDPOINT=)"
holds_one() { curl -sS --noproxy '*' -m 60 "${MEMORIES_ENDPOINT%:*}:8436/status" | finds '"held":1'; }
move --set 'workload.release=touch %d/copied; until test -e %d/go; do sleep 0.2; done' >said 2>&1 &
moving=$!
wait_until 120 memories exec shop -- test -e copied
curl -sSf --noproxy '*' -m 300 -o /dev/null "$MEMORIES_ENDPOINT" &
visitor=$!
wait_until 30 holds_one
is_idle
memories exec shop -- touch go
wait $moving || fail "$(cat said)"
wait $visitor
wait_until 30 works_as shop
equal "$(sql_of shop 'TABLE orders')" '1|green tea'
equal "$(memories run shop -- psql queue -XAtc 'TABLE tasks')" 7
equal "$(sql_of shop 'SHOW timezone')" Asia/Tokyo
expect 0 memories restart shop

expect 0 memories action db switchover
equal "$(sql_of shop "INSERT INTO orders (item) VALUES ('milk') RETURNING id")" 2
equal "$(sql_of shop 'SELECT user, ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()')" 'shop|t'
expect 3 memories update shop --set workload.database=postgresql
contains "$err" "both workload.database and config.uses"
expect 1 memories rollback shop 1
contains "$err" "lacks the data that was written to the cluster"

memories status shop 2>&1 | lacks 'in `uses`'
