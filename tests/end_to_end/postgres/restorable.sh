#!/bin/sh
# restorable.sh - a backup includes databases of any name, and warns of what a restore would refuse
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/either_postgres.sh"

# in_database NAME STATEMENTS - as the application. NAME: with the escapes of printf.
in_database() {
    set -- env PGDATABASE="$(printf %b "$1")" psql -XAtqc "$2"
    if [ "$kind" = node ]; then memories run db -- "$@"; else (eval "$(memories env db)" && "$@"); fi
}
properties() {
    sql "SELECT datname, datdba::regrole, encoding, datcollate, datconnlimit, datacl, shobj_description(oid, 'pg_database'),
        setrole::regrole, setconfig FROM pg_database LEFT JOIN pg_db_role_setting ON setdatabase = oid ORDER BY 1, 8"
}

deploy_db 'extensions: [unaccent]'
sql 'CREATE DATABASE U&"one\000Atwo"'
sql "CREATE DATABASE U&\"it's\\000D\\00E4\" TEMPLATE template0 ENCODING LATIN1 LOCALE 'C' CONNECTION LIMIT 9"
sql 'ALTER DATABASE U&"one\000Atwo" SET search_path = public, "A b"; REVOKE ALL ON DATABASE U&"one\000Atwo" FROM PUBLIC;
    ALTER ROLE app IN DATABASE U&"one\000Atwo" SET work_mem = 5000; COMMENT ON DATABASE U&"one\000Atwo" IS $$a\b$$'
in_database 'one\ntwo' 'CREATE TABLE orders AS SELECT 1'
in_database "it's\\rä" 'CREATE TABLE orders AS SELECT 2'
sql "CREATE TABLE words AS SELECT 'tea' AS word;
    CREATE FUNCTION plain(text) RETURNS text IMMUTABLE LANGUAGE sql SET search_path = public AS 'SELECT lower(unaccent(\$1))';
    CREATE FUNCTION key(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT upper(public.plain(\$1))::text';
    CREATE INDEX by_key ON words (key(word))"
before=$(properties)

expect 0 memories backup db db.backup
echo "$err" | lacks 'a restore '
echo "$err" | lacks 'the requirements for restoring '
in_database 'one\ntwo' 'DELETE FROM orders'
expect 0 memories restore db db.backup --yes
equal "$(in_database 'one\ntwo' 'TABLE orders')" 1
equal "$(in_database "it's\\rä" 'TABLE orders')" 2
equal "$(properties)" "$before"

echo "each obstacle is named when the backup is made"
as_superuser 'ALTER FUNCTION key LEAKPROOF; CREATE TABLE rates AS SELECT 1 AS n; GRANT SELECT ON rates TO app'
sql "ALTER FUNCTION plain RESET search_path;
    CREATE FUNCTION rate(text) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT n FROM public.rates';
    CREATE INDEX by_rate ON words (rate(word));
    CREATE TABLE prices (word text, price int GENERATED ALWAYS AS (rate(word)) STORED)"
sql 'CREATE DATABASE closed ALLOW_CONNECTIONS false'
expect 0 memories backup db db.backup --json
warnings=$(printf %s "$out" | jq -r '.warnings[]')
contains "$warnings" "needs postgres.trust_backups: only a superuser can create function public.key(text)"
contains "$warnings" "index public.by_rate in the database 'app' reads the table rates, which another role owns"
contains "$warnings" "column price of table public.prices in the database 'app' reads the table rates"
contains "$warnings" "PostgreSQL 17 or later may fail: index public.by_key in the database 'app' calls a function that names unaccent"
contains "$warnings" "omits the database 'closed'"
equal "$(printf %s "$out" | jq .incomplete)" true
