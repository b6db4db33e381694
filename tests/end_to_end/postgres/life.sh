#!/bin/sh
# life.sh - a cluster on this machine: access, a switchover and a failover under load, refusals, stop, start, delete
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"

echo '{topology: postgres, provider: local, config: {isolation: process}}' >"$test_dir/db.yaml"
expect 0 memories deploy "$test_dir/db.yaml" --name db
machine_names db >"$test_dir/names"
await_healthy 3 db
contains "$out" "lag: "
equal "$(postgres_sql db 'SELECT user, ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()')" "app|t"
different "$(postgres_sql db 'SHOW max_slot_wal_keep_size')" -1 "a slot can fill the disk"
(
    eval "$(memories env db)"
    equal "$(psql -XAtc 'SHOW is_superuser')" off
)

# nobody gets in without TLS and the password, and Patroni changes nothing without a certificate
url=$(postgres_url db)
expect 2 psql -Xw "$url&sslmode=disable"
contains "$err" "no encryption"
expect 2 psql -Xw "$url&password=wrong"
contains "$err" "password authentication failed"
address=$(postgres_status db 's["members"][0]["address"]')
contains "$(curl -sSk --noproxy '*' -X POST "https://${address%:*}:8008/reload")" "client certificate required"

expect 1 memories update db --set postgres.version=99
contains "$err" "apt-get install postgresql-99"

# also a standby that is not synchronous can take over
writers_start db
standby=$(postgres_node db standby)
expect 0 memories action db switchover to="$standby"
wait_until 60 postgres_is_settled db
equal "$(postgres_node db primary)" "$standby"
writers_check switchover

# the primary dies with its node, and is replaced without any command
writers_start db
postgres_kill_node db "$standby"
writers_check "primary's node killed"
wait_until 20 postgres_primary_is_not db "$standby"
wait_until 20 postgres_is db degraded

count=$(postgres_sql db 'SELECT count(*) FROM commits')
expect 0 memories stop db
postgres_is db stopped
expect 0 memories start db
[ "$(postgres_sql db 'SELECT count(*) FROM commits')" -ge "$count" ]

memories logs db --lines all | lacks -E 'mem_[0-9a-f]{48}'
expect 0 memories delete db
machine_is_clean "$test_dir/names"
