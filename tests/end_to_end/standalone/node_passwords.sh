#!/bin/sh
# node_passwords.sh - the passwords of a node's database and cache differ, are hidden, and can be rotated
# shellcheck disable=SC2016 # for the node's shell
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"
for program in pg_ctlcluster redis-server; do command -v $program >/dev/null || skip "$program is not installed"; done
[ "$(id -u)" != 0 ] || unshare --mount true || skip "root may not mount"

variable() { memories run a -- printenv "$1"; }
password_of() { echo "$1" | sed 's/.*:\(.*\)@.*/\1/'; }
logs_hide_passwords() {
    expect 0 memories logs a
    contains "$out" 'postgresql://app:(secret)@'
    contains "$out" 'redis://default:(secret)@'
    echo "$out" | lacks '[0-9a-f]@127'
}
only_new_passwords_work() {
    equal "$(psql -XAtw "$(variable DATABASE_URL)" -c 'TABLE marks')" 7
    equal "$(redis-cli --no-auth-warning -u "$(variable REDIS_URL)" get mark)" 8
    expect 2 psql -XAtw "$database" -c ''
    contains "$err" 'password authentication failed'
    redis-cli -u "$cache" get mark 2>&1 | finds WRONGPASS
}

cat >app/start <<'END'
echo "$DATABASE_URL $REDIS_URL"
psql -Xw "$DATABASE_URL" -c '' && redis-cli -u "$REDIS_URL" ping | grep PONG && exec python3 -m http.server "$PORT"
END
configure "database: postgresql" "database_url: tcp" "cache: redis" "services: {web: sh start}" "health: {path: /}"
expect 0 memories deploy a.yaml
database=$(variable DATABASE_URL) cache=$(variable REDIS_URL)
logs_hide_passwords
different "$(password_of "$database")" "$(password_of "$cache")" "one password opens both"
psql -Xqw "$database" -c 'CREATE TABLE marks AS SELECT 7'
redis-cli --no-auth-warning -u "$cache" set mark 8
expect 0 memories backup a a.backup

echo "a rotation replaces both, and keeps the data"
expect 0 memories rotate a --passwords
only_new_passwords_work
logs_hide_passwords

echo "a restore does not bring them back"
expect 0 memories restore a a.backup --yes
redis-cli --no-auth-warning -u "$(variable REDIS_URL)" set mark 8
only_new_passwords_work

echo "a recovered deployment rotates them again"
database=$(variable DATABASE_URL) cache=$(variable REDIS_URL)
id=$(memories show a --json | jq -er .deployment_id)
rm "$MEMORIES_STATE_DIR"/memories.db*
expect 0 memories recover "$id" a.yaml
expect 0 memories rotate a --passwords
only_new_passwords_work
