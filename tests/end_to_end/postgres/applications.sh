#!/bin/sh
# applications.sh - does what docs/postgres/applications.md says, and the application goes on with another primary
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/guide.sh"
. "$srcdir/tests/end_to_end/lib/uses.sh"

mkdir "$test_dir/work"
follow_guide docs/postgres/applications.md 10

expect 0 memories action db switchover
equal "$(sql_of shop "INSERT INTO orders (item) VALUES ('milk') RETURNING id")" 2
equal "$(sql_of shop 'SELECT user, ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()')" 'app|t'
expect 3 memories update shop --set workload.database=postgresql
contains "$err" "both this key and config.uses"

memories status shop 2>&1 | lacks "uses as"
