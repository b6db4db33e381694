#!/bin/sh
# import.sh - a hoster's dump comes in by one command, whole or not at all, and runs as no superuser
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/either_postgres.sh"

deploy_db 'parameters: {work_mem: 9MB}'
as_superuser "CREATE ROLE u7k; CREATE SCHEMA heroku_ext; CREATE SCHEMA _heroku;
    CREATE EXTENSION pg_stat_statements SCHEMA heroku_ext; CREATE EXTENSION citext SCHEMA heroku_ext;
    CREATE FUNCTION _heroku.hook() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END';
    CREATE FUNCTION is_plain() RETURNS bool LANGUAGE sql AS 'SELECT session_user <> ''postgres''';
    CREATE TABLE people (id serial, name heroku_ext.citext CHECK (public.is_plain()));
    ALTER TABLE people OWNER TO u7k; GRANT ALL ON people, people_id_seq TO app; GRANT pg_read_all_data TO app;
    CREATE EVENT TRIGGER hook ON sql_drop EXECUTE FUNCTION _heroku.hook()"
sql "INSERT INTO people (name) VALUES ('Ann'); CREATE TABLE filling AS SELECT repeat('x', 1000) FROM generate_series(1, 40000)"
sql "CREATE EXTENSION pg_trgm; CREATE FUNCTION search() RETURNS int LANGUAGE sql SET pg_trgm.similarity_threshold = 0.2 AS 'SELECT 1';
    CREATE TABLE bookings (id int PRIMARY KEY REFERENCES bookings, day timestamptz CHECK (day >= now()));
    INSERT INTO bookings VALUES (1, now())"
dump() { if [ "$kind" = node ]; then memories run db -- pg_dump "$@"; else (eval "$(memories env db)" && pg_dump "$@"); fi; }
dump --format=custom >latest.dump </dev/null
dump --clean --create >plain.sql </dev/null
gzip -k plain.sql
as_superuser 'DROP OWNED BY u7k; DROP ROLE u7k'

import() { memories action db import database=app "$@"; }
expect 1 import file=latest.dump
contains "$err" "add replace=true"
for file in latest.dump plain.sql plain.sql.gz; do
    expect 0 import file=$file replace=true
    contains "$err" "left out: event trigger hook"
    contains "$err" "the check bookings_day_check is NOT VALID"
    equal "$(sql "INSERT INTO people (name) VALUES ('Bo') RETURNING id; SELECT id FROM people WHERE name = 'ANN'" | xargs)" "2 1"
    equal "$(sql "SELECT tableowner, count(*) FROM pg_tables, filling WHERE tablename = 'people' GROUP BY 1")" 'app|40000'
done

# is_refused FILE WHY
is_refused() {
    expect 1 import file="$1" replace=true
    contains "$err" "$2"
}
sed '/^COPY/,$d' plain.sql >short.sql
sed 's/$/\r/' short.sql >windows.sql
sed 's/citext WITH/aws_s3 WITH/' plain.sql >rds.sql
head -c 20000 latest.dump >short.dump
is_refused short.sql "the dump is cut off"
is_refused short.dump "the dump ends"
is_refused windows.sql "line ends"
is_refused rds.sql 'add "aws_s3" to postgres.extensions'
is_refused db.yaml "not the dump of one database"
equal "$(sql 'SELECT count(*) FROM people')" 2
equal "$(sql "SELECT datname FROM pg_database WHERE datname ~ 'import' UNION SELECT rolname FROM pg_roles WHERE rolname ~ 'import'")" ""
