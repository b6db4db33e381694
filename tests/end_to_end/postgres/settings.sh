#!/bin/sh
# settings.sh - one node's settings outlive a restore and a wrong update, and a damaged page of it is found
. "${srcdir:-.}/tests/env.sh"
set -- node
. "$srcdir/tests/end_to_end/lib/either_postgres.sh"

deploy_db "locale: en_US.UTF-8, extensions: [pg_stat_statements], parameters: {app.motto: \"100% it's\"}"
as_superuser 'ALTER SYSTEM SET max_connections = 300'
sql "CREATE TABLE words AS SELECT unnest('{Zoo,apple,Banana}'::text[]) word"
expect 0 memories backup db db.backup
expect 0 memories restore db db.backup --yes
equal "$(sql 'SHOW max_connections; TABLE words ORDER BY 1; SELECT count(*) > 0 FROM pg_stat_statements' | xargs)" "300 apple Banana Zoo t"
equal "$(sql 'SHOW app.motto')" "100% it's"

expect 1 memories update db --set postgres.parameters.work_men=9MB
contains "$err" 'unrecognized configuration parameter "work_men"'
expect 1 memories update db --set 'postgres.extensions=[no_such]'
contains "$err" "-no-such"
expect 0 memories update db --set postgres.parameters.work_mem=9MB
equal "$(sql 'SHOW work_mem')" 9MB

expect 0 memories status db --verify
file=.database/live/cluster/$(sql "SELECT pg_relation_filepath('words')")
as_superuser CHECKPOINT
memories exec db -- dd if=/dev/urandom count=8 of="$file" bs=1 seek=4000 conv=notrunc
{ memories status db --verify || :; } | finds "damaged pages"
