#!/bin/sh
# postgresql.sh - PostgreSQL, which refuses to run as root, keeps its rows and its password through backup and restore
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"

[ "$(id -u)" -eq 0 ] || skip "not root"
ls /usr/lib/postgresql/*/bin/initdb >/dev/null 2>&1 || skip "PostgreSQL is not installed (apt-get install postgresql)"
can_isolate || skip "nodes can't have namespaces here: $why_not"

# sql STATEMENT - as a client on this machine
sql() { PGPASSWORD=$password psql --no-psqlrc --no-password --host "$address" --username postgres -qAtc "$1"; }
has_rows() { [ "$(sql 'select word from words order by word' 2>/dev/null | xargs)" = "$1" ]; }
deploy() {
    expect 0 memories deploy "$@"
    address=$(printf '%s\n' "$out" | sed -n 's/^Public IP: //p')
}

deploy "$srcdir/examples/workloads/postgresql.yaml"
case $err in *"not honoured"* | *"has no effect"* | *"is ignored"*) fail "$err" ;; esac
password=wrong
refuses() { ! sql 'select 1' >"$test_dir/said" 2>&1 && grep -q "password authentication failed" "$test_dir/said"; }
wait_until 20 refuses
password=$(memories show db --reveal db-password)
sql "create table words (word text); insert into words values ('kept')" || fail "nothing can be written"
equal "$(stat -c %a "$MEMORIES_STATE_DIR")" 700
equal "$(stat -c %U "$MEMORIES_STATE_DIR"/local/*/nodes/node1/data/db/PG_VERSION)" postgres

expect 0 memories backup db "$test_dir/db.backup"
wait_until 20 has_rows kept
sql "insert into words values ('later')" || fail "nothing can be written after the backup"
expect 0 memories restore db "$test_dir/db.backup"
wait_until 20 has_rows kept

expect 0 memories delete db
deploy --from "$test_dir/db.backup" --name again
wait_until 20 has_rows kept
equal "$(memories show again --reveal db-password)" "$password"
