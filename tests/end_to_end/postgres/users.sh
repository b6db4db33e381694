#!/bin/sh
# users.sh - each user of a cluster has its own database, and gets new passwords while it serves
# shellcheck disable=SC2016 # for the node's shell
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/uses.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"

mkdir -p "$test_dir/work/app"
cd "$test_dir/work" || exit 1
cat >app/web.py <<'END'
import http.server, os, psycopg2, sys
kept = psycopg2.connect(os.environ["DATABASE_URL"])
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        for connection in (kept, psycopg2.connect(os.environ["DATABASE_URL"])) if self.path == "/order" else ():
            with connection:
                connection.cursor().execute("UPDATE orders SET total = total")
        self.send_response(204)
        self.end_headers()
http.server.HTTPServer((sys.argv[1], int(os.environ["PORT"])), Handler).serve_forever()
END
cat >shop.yaml <<'END'
topology: standalone
config:
  uses: [db]
  update: {watch_s: 0}
  workload:
    directory: app
    release: psql "$DATABASE_URL" -c 'CREATE TABLE IF NOT EXISTS orders AS SELECT 42 AS total'
    services: {web: /usr/bin/python3 web.py %a}
END
echo '{name: db, topology: postgres}' >db.yaml
expect 0 memories deploy db.yaml
expect 0 memories deploy shop.yaml --name shop
contains "$err" "the application's database is shop"
expect 0 memories deploy shop.yaml --name app
contains "$err" "the application's database is db_app, which is new and empty; the cluster also has: shop."
sql_of app 'DROP TABLE orders'
equal "$(sql_of shop 'SELECT user, current_database(), total FROM orders')" 'shop|shop|42'
equal "$(sql_of app 'SELECT current_database()')" db_app
for database in shop app; do expect 2 memories run app -- psql -Xc '' $database; done
equal "$(memories run shop -- printenv PGHOST)" 127.0.0.1

# logs_in ROLE PASSWORD
logs_in() (eval "$(memories env db)" && PGPASSWORD=$2 psql -Xwc '' postgres "$1")
is_refused() {
    expect 2 logs_in "$@"
    contains "$err" "password authentication failed"
}

echo "a file can name another's database; what is in use is not deleted, and one that leaves is shut out"
left=$(memories run app -- printenv PGPASSWORD)
logs_in db_app "$left"
expect 0 memories update app --set 'uses=[{name: db, database: shop}]'
equal "$(sql_of app 'TABLE orders')" 42
is_refused db_app "$left"
expect 3 memories update app --set 'uses=[{name: db, database: postgres}]'
expect 1 memories delete db
contains "$err" "uses db, and would lose its data"
expect 1 memories action db drop database=shop
expect 0 memories action db drop database=db_app
equal "$(memories action db databases --json | jq -r '.result.databases[].name' | xargs)" "app shop"
expect 0 memories stop app

echo "a rotation loses no request, and ends the former passwords and their sessions"
expect 0 memories backup db db.backup
leaked=$(memories run shop -- printenv PGPASSWORD)
tokens=$(dirname "$(find "$MEMORIES_STATE_DIR/secrets" -name superuser)")
all_are_refused() {
    is_refused shop "$leaked"
    is_refused app "$(cat "$tokens/app")"
    is_refused postgres "$(cat "$tokens/superuser")"
    is_refused replicator "$(cat "$tokens/replicator")"
    equal "$(sql_of shop 'SELECT session_user, total FROM orders')" 'shop|42'
}
(eval "$(memories env db)" && exec psql -Xc 'SELECT pg_sleep(600)') 2>session &
session=$!
site=$(eval "$(memories env shop)" && echo "$MEMORIES_ENDPOINT")
while [ -d app ] && [ ! -e enough ]; do curl -s -m 60 -w '%{http_code}\n' "$site/order" || :; done >answers &
expect 0 memories rotate db --passwords
touch enough
wait $!
equal "$(sort -u answers)" 204
wait $session || :
finds "terminating connection" <session
all_are_refused
equal "$(sql_here "SELECT count(*) FROM pg_roles WHERE rolname ~ '[.]'")" 0
expect 0 memories start app
equal "$(sql_of app 'TABLE orders')" 42
expect 0 memories delete app

echo "they stay so after a switchover, a restore of an older backup, and the application's rollback"
wait_until 60 postgres_is_settled db
expect 0 memories action db switchover
wait_until 30 sql_of shop 'SELECT 1'
all_are_refused
expect 0 memories restore db db.backup --yes
contains "$err" 'this includes the data that shop stores in this deployment'
expect 0 memories rollback shop 1
all_are_refused
memories status shop 2>&1 | lacks 'in `uses`'
