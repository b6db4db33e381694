# shellcheck shell=sh disable=SC2016,SC2154 # for the node's shell; what tests/env.sh defines
# either_postgres.sh - a deployment `db` that is one node with `database`, or a cluster; sourced
#
# A test without an argument runs itself for both, with `node` and with `cluster`.
. "$srcdir/tests/end_to_end/lib/uses.sh"
if [ $# -eq 0 ]; then
    for kind in node cluster; do sh "$0" $kind || exit; done # also with the code of a skip
    exit
fi
kind=$1
cd "$test_dir" || exit

# deploy_db KEYS - those of config.postgres
deploy_db() {
    case $kind in
    node) echo "{name: db, topology: standalone, config: {postgres: {$1}, update: {watch_s: 0},
        workload: {database: postgresql, command: [sleep, infinity]}}}" ;;
    cluster) echo "{name: db, topology: postgres, config: {postgres: {$1}}}" ;;
    esac >db.yaml
    expect 0 memories deploy db.yaml
}

# sql STATEMENTS - as the application
sql() { if [ "$kind" = node ]; then sql_of db "$1"; else sql_here "$1"; fi; }
says() { [ "$(sql "$1")" = "$2" ]; }

# as_superuser STATEMENTS
as_superuser() {
    case $kind in
    node) memories exec db --service memories-database -- psql -XAtq -U postgres app -c "$1" ;;
    cluster) memories exec db --node "$({ memories status db --json || :; } | jq -r .leader)" -- \
        sh -c 'cd postgres/run && psql -XAtq -h /proc/self/cwd -U postgres app -c "$0"' "$1" ;;
    esac
}
