#!/bin/sh
# An online backup has the cache's writes, and the status reports a cache or database that refuses writes.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"
. "$srcdir/tests/end_to_end/lib/verdict.sh"
for program in pg_ctlcluster redis-server; do command -v $program >/dev/null || skip "$program is not installed"; done
[ "$(id -u)" != 0 ] || unshare --mount true || skip "root may not mount"

redis() { redis-cli --no-auth-warning -u "$cache" "$@"; }
sql() { memories exec a --service memories-database -- psql -XAtq -U postgres -d app -c "$1" </dev/null; }
is_degraded_by() {
    expect 1 memories status a --exit-code
    contains "$out" "$1"
}

echo hello >app/index.html
configure "database: postgresql" "database_url: tcp" "cache: redis" "services: {worker: sleep infinity}" \
    "backup: {service: worker, before: [sh, -c, 'redis-cli -u \"\$REDIS_URL\" set prepared 3']}"
equal "$(memories deploy a.yaml --json | jq -r .status)" running
cache=$(memories run a -- printenv REDIS_URL)

echo "the check writes nothing"
equal "$(state_of a cache)" ok
redis info persistence | finds rdb_changes_since_last_save:0

echo "a backup has a key that was written after the start of a running save"
redis config set save '3600 1'
redis config set rdb-key-save-delay 2000000
redis set early 1
redis bgsave
redis config set rdb-key-save-delay 0
redis set late 2
expect 0 memories backup a first
echo "$err" | lacks 'could not save'
expect 0 memories restore a first --yes
equal "$(redis get late)" 2
equal "$(redis get prepared)" 3

echo "the cache is full"
redis config set maxmemory 1
is_degraded_by maxmemory
redis config set maxmemory 0

echo "the cache can't save"
dump=$(data)/.redis/dump.rdb
rm "$dump"
mkdir "$dump"
expect 0 memories backup a second --json
equal "$(echo "$out" | jq .incomplete)" true
contains "$err" "the cache could not save"
test -s second
is_degraded_by "can't save its data to disk"
rmdir "$dump"
redis save

echo "the database's password has expired, or was changed"
sql "ALTER ROLE app VALID UNTIL '2020-01-01'"
is_degraded_by "refuses the login"
sql "ALTER ROLE app VALID UNTIL 'infinity' PASSWORD 'different'"
is_degraded_by "refuses the login"
equal "$(memories restart a --service memories-database --json | jq -r .status)" running

echo "the checks use rotated passwords"
equal "$(memories rotate a --passwords --json | jq -r .status)" running

echo "commits wait for a standby"
demand() {
    sql "ALTER SYSTEM SET synchronous_standby_names = '$1'"
    sql "SELECT pg_reload_conf()"
}
demand absent
is_degraded_by synchronous_standby_names

echo "also while another one is connected"
has_standby() { sql "SELECT 'yes' FROM pg_stat_replication WHERE flush_lsn IS NOT NULL" | finds yes; }
memories exec a --service memories-database -- \
    sh -c 'mkdir wal && exec pg_receivewal -D wal --synchronous --no-loop -d "user=postgres application_name=s2"' </dev/null &
wait_until 30 has_standby
for names in absent 'FIRST 2 (s2, absent)' 'any 2(s2, absent)' '2 (*)'; do
    demand "$names"
    is_degraded_by synchronous_standby_names
done
for names in 'absent, s2' 'ANY 1 (absent, s2)'; do
    demand "$names"
    expect 0 memories status a --exit-code
done
