#!/bin/sh
# Old base backups and their log go, and both ends of what is left can be restored. The database's timeouts hinder none of it.
# shellcheck disable=SC2086 # $secrets are words
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
cd "$test_dir" || exit
write_shop 1 "to: $test_dir/archive, every: 2s, keep: 16s" 'postgres: {parameters: {idle_session_timeout: 1s}}'
expect 0 memories deploy shop.yaml $secrets
first_backup=$(ls -d archive/database/*/backup/db/*F) first_segment=$(find archive/database -name '0000*.zst' | sort | sed -n 1p)
test -f "$first_segment"

has_expired() {
    sql_of shop 'INSERT INTO orders (item) VALUES (now())' || return
    date +%s >>commits
    [ ! -e "$first_backup" ] && [ ! -e "$first_segment" ]
}
wait_until 120 has_expired
expect 0 memories stop shop
oldest=$(memories backups shop --json | jq '.archive.spans[0].from | fromdate')

expect 0 memories deploy --from "$test_dir/archive" --at "@$oldest" --name oldest --set backup=null
before=$(awk -v oldest="$oldest" '$1 < oldest' commits | wc -l)
equal "$(sql_of oldest "SELECT count(*) >= $before, max(item::timestamptz) < to_timestamp($oldest) FROM orders")" 't|t'
expect 0 memories deploy --from "$test_dir/archive" --name last --set backup=null
equal "$(sql_of last 'SELECT count(*) FROM orders')" "$(wc -l <commits)"
