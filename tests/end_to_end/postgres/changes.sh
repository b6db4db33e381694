#!/bin/sh
# changes.sh - updates, heal, scale and rotate under load: the primary hands over, and no commit is lost
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"

# under_load ARGUMENT… - of memories
under_load() {
    writers_start db
    expect 0 memories "$@" --events
    writers_check "$*"
    wait_until 60 postgres_is_settled db
}

echo '{topology: postgres, provider: local}' >"$test_dir/db.yaml"
expect 0 memories deploy "$test_dir/db.yaml" --name db

under_load update db --set postgres.parameters.work_mem=9MB --set postgres.parameters.max_connections=120
contains "$err" "switching the primary from"
equal "$(postgres_sql db 'SHOW work_mem') $(postgres_sql db 'SHOW max_connections')" "9MB 120"
memories logs db --service patroni --lines all | lacks -F 'memories: [Errno'

expect 1 memories update db --set postgres.parameters.work_mem=8mb
contains "$err" 'config.postgres.parameters: invalid value for parameter "work_mem": "8mb"'
expect 1 memories update db --set postgres.parameters.shared_preload_libraries=auto_explain,pg_stat_statement
contains "$err" "the node lacks the library pg_stat_statement"
wait_until 60 postgres_is_settled db
equal "$(postgres_sql db 'SHOW work_mem')" 9MB

under_load heal db --node "$(postgres_node db primary)"
contains "$err" "switching the primary from"

under_load scale db --group member=4
under_load action db switchover to=node4
under_load scale db --group member=3
contains "$err" "switching the primary from node4 to"

under_load update db --set postgres.parameters.max_connections=50
equal "$(postgres_sql db 'SHOW max_connections')" 50

under_load rotate db
