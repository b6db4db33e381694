#!/bin/sh
# verdict.sh - a rotation of passwords, and an application, report the cluster's health
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/uses.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"
. "$srcdir/tests/end_to_end/lib/verdict.sh"
cd "$test_dir" || exit

echo '{name: db, topology: postgres, provider: local}' >db.yaml
expect 0 memories deploy db.yaml
wait_until 60 postgres_is_settled db
equal "$(memories rotate db --passwords --json | jq -r .status)" running

echo '{name: shop, topology: standalone, config: {uses: [db], workload: {command: [sleep, infinity]}}}' >shop.yaml
expect 0 memories deploy shop.yaml

echo "an application's database is read-only"
expect 0 memories run shop -- psql -c 'ALTER DATABASE shop SET default_transaction_read_only = on'
equal "$(state_of shop uses)" degraded
expect 0 memories status db --exit-code
contains "$out$err" "the database shop is read-only"
expect 0 memories run shop -- psql -c 'BEGIN READ WRITE; ALTER ROLE shop SET default_transaction_read_only = off; COMMIT'
equal "$(state_of shop uses)" ok
postgres_sql db 'ALTER DATABASE app SET default_transaction_read_only = on'
expect 1 memories status db --exit-code
PGOPTIONS=-cdefault_transaction_read_only=off psql -Xc 'ALTER DATABASE app RESET ALL' "$(postgres_url db)"

primary=$(postgres_node db primary)
as_superuser() {
    memories exec db --node "$primary" -- sh -c \
        'cd postgres/run && psql -XAtq -h /proc/self/cwd -U postgres -c "$0" -c "SELECT pg_reload_conf()"' "$1"
}

# locks_out STATEMENT REMEDY
locks_out() {
    as_superuser "$1"
    expect 2 memories run shop -- psql -c ''
    equal "$(state_of shop uses)" degraded
    expect 0 memories status db --exit-code
    contains "$out$err" "the role shop can't connect"
    as_superuser "$2"
}
echo "an application is locked out of its database"
locks_out 'ALTER DATABASE shop CONNECTION LIMIT 0' 'ALTER DATABASE shop CONNECTION LIMIT -1'
locks_out 'ALTER DATABASE shop ALLOW_CONNECTIONS false' 'ALTER DATABASE shop ALLOW_CONNECTIONS true'
locks_out 'REVOKE CONNECT ON DATABASE shop FROM shop' 'GRANT CONNECT ON DATABASE shop TO shop'
locks_out "ALTER ROLE shop VALID UNTIL '2001-01-01'" "ALTER ROLE shop VALID UNTIL 'infinity'"
locks_out 'ALTER ROLE shop NOLOGIN' 'ALTER ROLE shop LOGIN'
equal "$(state_of shop uses)" ok

echo "a password that ALTER ROLE has changed is named, and a rotation replaces it"
for password in NULL "'other'"; do
    as_superuser "ALTER ROLE shop PASSWORD $password"
    expect 2 memories run shop -- psql -c ''
    equal "$(state_of shop uses)" degraded
done
as_superuser "ALTER ROLE replicator PASSWORD 'other'"
expect 0 memories status db --exit-code
contains "$out$err" "the password of the role shop was changed"
contains "$out$err" "the password of the role replicator was changed"
expect 0 memories rotate db --passwords
expect 0 memories run shop -- psql -c ''
equal "$(state_of shop uses)" ok
wait_until 60 postgres_is_settled db

echo "a database has run out of transaction ids; PostgreSQL ignores one that is half dropped"
alter_system() { as_superuser "ALTER SYSTEM $1"; }
alter_system "SET autovacuum = off"
as_superuser 'CREATE DATABASE aged'
as_superuser "UPDATE pg_database SET datfrozenxid = (txid_current() + 2148483647)::text::xid WHERE datname = 'aged'"
expect 1 memories status db --exit-code
contains "$out" "wraparound"
equal "$(state_of shop uses)" degraded
as_superuser "UPDATE pg_database SET datconnlimit = -2 WHERE datname = 'aged'"
expect 0 memories status db --exit-code
as_superuser 'DROP DATABASE aged'

echo "ALTER SYSTEM keeps the primary from committing"
alter_system "SET synchronous_standby_names = 'FIRST 2 ($(postgres_node db sync-standby), absent)'"
expect 1 memories status db --exit-code
contains "$out" "RESET synchronous_standby_names"
alter_system "RESET ALL"
wait_until 60 postgres_is_settled db
alter_system "SET default_transaction_read_only = on"
expect 1 memories status db --exit-code
contains "$out" "the primary is read-only"
equal "$(state_of shop uses)" degraded
alter_system "RESET ALL"
wait_until 60 postgres_is_settled db

postgres_kill_node db "$(postgres_node db standby)"
wait_until 30 postgres_is db degraded
equal "$(memories rotate db --passwords --json | jq -r .status)" degraded

echo "an application is running as long as its database serves"
all_report shop running
postgres_kill_node db "$(postgres_node db primary)"
all_report shop degraded
equal "$(memories status shop --json | jq .members[0].healthy)" true

echo "without a primary, a backup is unchecked"
expect 0 memories backup db db.backup --json
equal "$(printf %s "$out" | jq .unchecked)" true

expect 0 memories stop db
equal "$(state_of shop uses)" degraded
expect 0 memories wait shop --timeout 10
contains "$err" 'db in `uses` is stopped'
