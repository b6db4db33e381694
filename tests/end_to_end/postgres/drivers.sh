#!/bin/sh
# drivers.sh - the usual drivers take the URL of `uses` as it is, and write by it before and after a failover
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"
. "$srcdir/tests/end_to_end/lib/uses.sh"
. "$srcdir/tests/end_to_end/server/clients/find.sh"
need_gateway
modules=$MEMORIES_CLIENTS_DIR/drivers/node_modules jar=/usr/share/java/postgresql.jar

# offer DRIVER HINT COMMAND… - adds it to $drivers if the command succeeds
offer() {
    driver=$1 hint=$2
    shift 2
    if "$@" >/dev/null 2>&1; then drivers="$drivers $driver"; else skip_part "$driver is not installed: $hint"; fi
}

cp -r --no-preserve=mode "$srcdir/tests/end_to_end/postgres/drivers" "$test_dir/app"
[ ! -d "$modules" ] || cp -r "$modules" "$test_dir/app/modules"
cd "$test_dir"
drivers=
offer pg "with Node.js and npm, $how_to_install" env NODE_PATH=app/modules node -e 'require("pg")'
for module in psycopg sqlalchemy asyncpg; do
    offer $module "apt-get install python3-$module" /usr/bin/python3 -c "import $module"
done
offer activerecord 'apt-get install ruby-activerecord ruby-pg' /usr/bin/ruby -r active_record -r pg -e 0
offer jdbc 'apt-get install default-jdk-headless libpostgresql-jdbc-java' sh -c "[ -f $jar ] && javac app/Ask.java"
[ -n "$drivers" ] || skip "no driver is installed"

# ask DRIVER STATEMENT [ARGUMENT_OF_ENV…] - on the application's node
ask() {
    driver=$1 statement=$2
    shift 2
    case $driver in
    pg) set -- "$@" NODE_PATH=modules "$(command -v node)" ask.js ;;
    activerecord) set -- "$@" /usr/bin/ruby ask.rb ;;
    jdbc) set -- "$@" "$(command -v java)" -cp "$jar:." Ask ;;
    *) set -- "$@" /usr/bin/python3 ask.py "$driver" ;;
    esac
    memories run shop -- env "$@" "$statement" </dev/null
}

# all_write - by TLS: with all variables, and with the URL alone
all_write() {
    visit='INSERT INTO visits SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid() RETURNING CAST(ssl AS text)'
    url_alone=$(memories run shop -- env | sed -n 's/^\(PG[A-Z_]*\)=.*/--unset=\1/p')
    for driver in $drivers; do
        echo "$driver"
        equal "$(ask "$driver" "$visit")" true
        # shellcheck disable=SC2086 # a list of words
        equal "$(ask "$driver" "$visit" $url_alone)" true
    done
}

echo '{name: db, topology: postgres}' >db.yaml
echo '{name: shop, topology: standalone, config: {uses: [db], workload: {directory: app, command: [sleep, infinity]}}}' >shop.yaml
expect 0 memories deploy db.yaml
expect 0 memories deploy shop.yaml
sql_of shop 'CREATE TABLE visits (ssl boolean)'
all_write

echo "the primary dies"
wait_until 60 postgres_is_settled db
primary=$(postgres_node db primary)
postgres_kill_node db "$primary"
wait_until 90 postgres_primary_is_not db "$primary"
all_write
equal "$(sql_of shop 'SELECT count(*) FROM visits')" $((4 * $(echo "$drivers" | wc -w)))
