#!/bin/sh
# A lost segment, a rotten base backup and a damaged page are noticed, and cost no more than they must.
# shellcheck disable=SC2086 # $secrets are words
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
cd "$test_dir" || exit
archive=$test_dir/archive
prepare_cheap_archive "$archive"
write_shop 1 "to: $archive, every: 2s"
expect 0 memories deploy shop.yaml $secrets

as_superuser() { memories exec shop --service memories-database -- psql -XAtq -U postgres app -c "$1"; }
items_of() { sql_of "$1" "SELECT string_agg(item, ' ' ORDER BY number) FROM orders"; }
has_backups() { [ "$(memories backups shop --json | jq '.archive.base_backups | length')" = "$1" ]; }
# order ITEM - prints the segment, which it ends
order() {
    sql_of shop "INSERT INTO orders (item) VALUES ('$1')"
    as_superuser 'SELECT pg_walfile_name(pg_switch_wal())'
}

echo "a segment is lost"
among_data shop 'echo photo >upload'
sql_of shop 'CREATE UNLOGGED TABLE sessions ()'
order tea
segment=$(order coffee)
await_archive shop
moment=$(now)
await_archive shop
rm "$archive"/database/*/archive/db/*/*/"$segment"-*
rm -f "$archive"/pieces/*/"$segment"-*
expect 1 memories restore shop --at "$moment" --yes
contains "$err" "the database's write-ahead log is missing"
equal "$(items_of shop)" 'tea coffee'
expect 0 memories deploy --from "$archive" --at "$moment" --name rest --set backup=null --partial
contains "$out$err" "the database's write-ahead log is missing"
contains "$err" 'are empty: public.sessions'
equal "$(items_of rest) $(among_data rest 'cat upload')" 'tea photo'
expect 0 memories delete rest --yes

request_verification shop
wait_until 90 has_backups 2
contains "$(memories logs shop --service memories-archive)" 'the archive is damaged'
contains "$(memories backups shop)" "lacks a part of the database's write-ahead log"
wait_until 30 status_says shop running

echo "a base backup rots"
set -- "$archive"/database/*/backup/db/*F
printf rotten | dd of="$2/bundle/1" bs=1 seek=5000 conv=notrunc status=none
request_verification shop
wait_until 90 has_backups 3

echo "a page is damaged, and the next base backup has it"
as_superuser 'VACUUM FREEZE orders'
table=$(sql_of shop "SELECT pg_relation_filepath('orders')")
expect 0 memories stop shop
printf 'bad sector' | dd of="$(find "$MEMORIES_STATE_DIR" -path "*/$table")" bs=1 seek=7000 conv=notrunc status=none
set -- "$archive"/database/*/backup/db/*F
mv "$3/bundle/1" bundle # only until a new base backup has been taken
expect 0 memories start shop
request_verification shop
wait_until 90 status_says shop 'degraded: .*wrong checksum: public.orders in app'
mv bundle "$3/bundle/1"
expect 0 memories restore shop --at "$(now)" --yes
equal "$(items_of shop)" 'tea coffee'
wait_until 60 status_says shop running
