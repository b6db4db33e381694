#!/bin/sh
# database.sh - `database: postgresql` through updates, backups, a restore, another major version and its removal
. "${srcdir:-.}/tests/env.sh"
command -v pg_ctlcluster >/dev/null || skip "postgresql is not installed"
[ "$(id -u)" != 0 ] || unshare --mount true || skip "root may not mount"

cd "$test_dir" || exit 1
mkdir app
cat >app/worker <<'END'
trap 'psql -c "INSERT INTO said VALUES (9)"; exit' USR1
while :; do sleep 1000 & wait; done
END
cat >shop.yaml <<'END'
name: shop
topology: standalone
config:
  isolation: process
  update: {watch_s: 0, overlap: false}
  workload:
    directory: app
    database: postgresql
    environment: {DB_HOST: "%d/.database/live"}
    release: psql "$DATABASE_URL" -c 'CREATE TABLE IF NOT EXISTS said (n int)'
    services:
      worker: {command: sh worker, stop_signal: SIGUSR1, stop_timeout_ms: 60000}
      web: python3 -m http.server --bind %a $PORT
    backup: {before: [touch, held], after: [rm, held]}
END
sql() { memories exec "${2:-shop}" --service web -- psql -XAtqc "$1"; }
started() { sql 'SELECT pg_postmaster_start_time()'; }

expect 0 memories deploy shop.yaml
printf '%s\n' "$err" | lacks -E "honoured|is ignored"
equal "$(sql "SELECT user, current_setting('is_superuser'), current_setting('listen_addresses')")" 'app|off|'
sql 'INSERT INTO said VALUES (1)'
expect 0 memories status shop
contains "$out" "Not Backed Up: database and files (node1): no backup is known"
sql 'CREATE EXTENSION citext'
sql 'CREATE DATABASE hasty'
memories exec shop --service web -- psql -Xq hasty -c "
    CREATE FUNCTION slow(n int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT n FROM pg_sleep(1.1)';
    CREATE TABLE large AS SELECT 1 n;
    CREATE STATISTICS slow ON (slow(n)) FROM large;
    ALTER DATABASE hasty SET statement_timeout = 1000"
first=$(started)

echo "an application's own variables can lead to it"
equal "$(memories run shop -- printenv DB_HOST)" "$(memories run shop -- printenv PGHOST)"
expect 2 memories run shop psql --list
contains "$err" "put -- before COMMAND"
with_url() { memories plan shop shop.yaml --set "workload.environment.DATABASE_URL=\"$1\"" 2>&1; }
with_url postgres://elsewhere.invalid/app | finds "overrides the URL"
with_url "" | lacks "overrides the URL"

echo "neither a backup nor a new version restarts it"
expect 0 memories backup shop shop.backup
printf '%s\n' "$err" | lacks "files still changed"
equal "$(memories exec shop -- sh -c 'ls . .database' | tr -d '\n')" .:.database:live
echo new >app/page
expect 0 memories update shop shop.yaml --set workload.environment.A=b --set 'workload.commands=[["true"]]'
equal "$(started)" "$first"
equal "$(sql 'SELECT sum(n) FROM said')" 10

echo "a restore, and a copy beside it"
expect 0 memories restore shop shop.backup --yes
equal "$(sql 'SELECT sum(n) FROM said')" 1
sql 'DROP EXTENSION citext'
memories logs shop | lacks "statement timeout"
expect 0 memories exec shop -- test -e held
expect 0 memories deploy --from shop.backup --name copy
equal "$(sql 'SELECT sum(n) FROM said' copy)" 1
sockets=$(memories exec copy --service web -- printenv PGHOST)
expect 0 memories delete copy
expect 1 test -e "$sockets"

echo "it stops after its clients, and its data outlast the key"
expect 0 memories update shop --set workload.database=null --set workload.release=null \
    --set 'workload.services.worker.command=sleep 1000'
version=$(memories exec shop -- cat .database/live/cluster/PG_VERSION)
set_version() { memories exec shop -- sh -c "echo $1 >.database/live/cluster/PG_VERSION"; }
set_version 7
expect 1 memories update shop --set workload.database=postgresql
contains "$err" "install postgresql-7 there"
set_version "$version"
expect 0 memories update shop --set workload.database=postgresql
equal "$(sql 'SELECT sum(n) FROM said')" 10
memories logs shop | lacks "not properly shut down"

echo "a loss names the database too"
expect 0 memories exec shop -- rm .memories-lineage
memories status shop | finds "data is lost (database and files)"
