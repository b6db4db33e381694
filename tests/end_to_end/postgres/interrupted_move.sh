#!/bin/sh
# interrupted_move.sh - a move of `database` to a cluster goes on after a kill, but never with an outdated copy
. "${srcdir:-.}/tests/env.sh"
for programs in /usr/lib/postgresql/*/bin; do PATH=$programs:$PATH; done
command -v initdb >/dev/null || skip "PostgreSQL is not installed (apt-get install postgresql)"
unprivileged() { if [ "$(id -u)" = 0 ]; then unshare --map-user=nobody "$@"; else "$@"; fi; }
unprivileged true || skip "PostgreSQL does not run as root, and there are no user namespaces"
PYTHONPATH=$(realpath "$srcdir/node")
cd "$test_dir" || exit
export PYTHONPATH PGPORT=5432
own=.database/live/cluster

start() { unprivileged pg_ctl start -s -D "$1" -l log -o "-F -h '' -k /proc/self/cwd"; }
stop() { [ ! -e "$test_dir/$1/postmaster.pid" ] || unprivileged pg_ctl stop -s -D "$test_dir/$1"; }
stop_both() { stop $own && stop target; }
at_exit stop_both
# sql DIRECTORY DATABASE OPTION…
sql() {
    directory=$1 database=$2
    shift 2
    psql -XAtq -v ON_ERROR_STOP=1 -h "/proc/$$/cwd/$directory" -U app -d "$database" "$@"
}

mkdir -p .database/live
for directory in $own target; do
    unprivileged initdb -N -Atrust -Upostgres -EUTF8 --locale=C $directory >/dev/null
    start $directory
    sql $directory postgres -U postgres -c 'CREATE ROLE app LOGIN CREATEDB'
done
sql target postgres -c 'CREATE DATABASE shop'
sql $own postgres -c 'CREATE DATABASE app' -c 'CREATE DATABASE queue'
sql $own app -c "CREATE TABLE orders AS SELECT 'tea' AS item"
sql $own queue -c 'CREATE TABLE tasks AS SELECT 7'
stop $own

# move COPIES: ends with the code 9 as soon as the cluster has committed so many copies. 0: never.
cat >move.py <<'END'
import sys
from postgresql.server import Server, run_program
from postgresql.single_move import relay

execute, left = Server.execute, int(sys.argv[1])


def execute_and_count(*arguments, **variables):
    global left
    execute(*arguments, **variables)
    left -= 1
    if not left:
        sys.exit(9)


Server.execute = execute_and_count
run_program(relay, "/bin/echo", "gateway")
END
move() {
    unprivileged env "MEMORIES_MOVE_TO=$test_dir/target:5432" PGUSER=app PGDATABASE=shop python3 -B move.py "$1"
}
drop_copies() {
    sql target postgres -c 'DROP DATABASE shop' -c 'DROP DATABASE IF EXISTS queue' -c 'CREATE DATABASE shop'
    rm -f .database/live/moved
}

echo "an interruption between two databases, or after the last one"
for copies in 1 2; do
    expect 9 move $copies
    expect 0 move 0
    contains "$out" gateway
    equal "$(sql target shop -c 'TABLE orders') $(sql target queue -c 'TABLE tasks')" "tea 7"
    drop_copies
done

echo "a copy is refused if the node's database has been written to since"
expect 9 move 1
start $own
sql $own app -c "UPDATE orders SET item = 'milk'"
stop $own
expect 1 move 0
contains "$err" "its database shop has tables already"
drop_copies

echo "so is another database of the same name"
expect 9 move 1
drop_copies
sql target shop -c 'CREATE TABLE others ()'
expect 1 move 0
contains "$err" "its database shop has tables already"
