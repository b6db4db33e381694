#!/bin/sh
# loader.sh - a dump comes back as it was, and its owners' code runs in no session of the superuser
. "${srcdir:-.}/tests/env.sh"
for programs in /usr/lib/postgresql/*/bin; do PATH=$programs:$PATH; done
command -v initdb >/dev/null || skip "PostgreSQL is not installed (apt-get install postgresql)"
unprivileged() { if [ "$(id -u)" = 0 ]; then unshare --map-user=nobody "$@"; else "$@"; fi; }
unprivileged true || skip "PostgreSQL does not run as root, and there are no user namespaces"
loader=$(realpath "$srcdir/node/postgresql/loader.py")
cd "$test_dir" || exit
export PGHOST="/proc/$$/cwd/data" PGPORT=5432 PGUSER=postgres PGDATABASE=postgres

start_empty() {
    unprivileged initdb -N -Atrust -Upostgres -EUTF8 --locale=C data >/dev/null
    unprivileged pg_ctl start -s -D data -l log -o "-F -h '' -k /proc/self/cwd"
}
remove() { unprivileged pg_ctl stop -s -D "$test_dir/data" -m immediate && rm -r "$test_dir/data"; }
at_exit remove
sql() { psql -XAtq -v ON_ERROR_STOP=1 "$@"; }

start_empty
sql >/dev/null <<'EOF'
CREATE ROLE app LOGIN CREATEDB;
CREATE ROLE "Team's ""B""" NOINHERIT CONNECTION LIMIT 0;
CREATE DATABASE app OWNER app;
\connect app
CREATE EXTENSION postgres_fdw;
CREATE SERVER far FOREIGN DATA WRAPPER postgres_fdw;
GRANT USAGE ON FOREIGN SERVER far TO app;
CREATE SCHEMA shared;
CREATE TABLE shared.units (n int PRIMARY KEY);
INSERT INTO shared.units VALUES (1);
GRANT ALL ON SCHEMA shared TO app;
GRANT REFERENCES ON shared.units TO app;
CREATE TABLE shared.reports (n serial PRIMARY KEY);
ALTER TABLE shared.reports OWNER TO "Team's ""B""";

\connect app app
CREATE EXTENSION citext;
CREATE FUNCTION own(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $body$ BEGIN
-- Name: it's $$; Type: TABLE; Schema: public; Owner: postgres
    ASSERT session_user = 'app', 'run by ' || session_user;
    RETURN n;
END $body$;
CREATE FUNCTION atomic() RETURNS int BEGIN ATOMIC SELECT 1; SELECT 2; END;
CREATE EXTENSION pg_trgm;
SELECT similarity('loads', 'its library');
CREATE FUNCTION search(word text DEFAULT '
    SET "auto_explain.log_analyze" TO on') RETURNS bool LANGUAGE sql
    SET pg_trgm.similarity_threshold = 0.2 SET work_mem = '8MB' SET pg_trgm.word_similarity_threshold = 0.3 AS 'SELECT true';
CREATE PROCEDURE tuned() SET pg_trgm.similarity_threshold = 0.1 BEGIN ATOMIC SELECT 1; SELECT 2; END;
CREATE DOMAIN checked int CHECK (own(VALUE) > 0);
CREATE TABLE shared.notes (n checked REFERENCES shared.units, copy int GENERATED ALWAYS AS (own(1)) STORED, "two
lines" citext, list checked[] DEFAULT '{1}');
INSERT INTO shared.notes VALUES (1, DEFAULT, repeat('''', 300001));
COMMENT ON TABLE shared.notes IS E'\nCREATE ROLE postgres;\nCOPY \\';
CREATE SCHEMA "s; Type: ACL; Schema: -; Owner: postgres" CREATE TABLE "t; Type: ACL" (line text CHECK (own(1) = 1));
INSERT INTO "s; Type: ACL; Schema: -; Owner: postgres"."t; Type: ACL"
    VALUES ('\.'), ('-- Name: t; Type: TABLE; Schema: public; Owner: postgres');
CREATE TABLE parts (n int PRIMARY KEY CHECK (own(n) > 0), id int GENERATED ALWAYS AS IDENTITY) PARTITION BY LIST (n);
CREATE TABLE part PARTITION OF parts DEFAULT;
INSERT INTO parts VALUES (1);
CREATE TABLE hidden AS SELECT 1::checked AS n;
CREATE POLICY nothing ON hidden USING (false);
ALTER TABLE hidden ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY, OWNER TO pg_database_owner;
CREATE MATERIALIZED VIEW kept AS SELECT own(n) FROM parts;
CREATE FOREIGN TABLE distant (n int) SERVER far;
SELECT lo_from_bytea(4711, 'large');
CREATE EXTENSION unaccent;
CREATE FUNCTION plain(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT unaccent($1)';
CREATE TABLE words (word text CHECK (plain(word) <> ''));
INSERT INTO words VALUES ('tea');
SELECT 'CREATE INDEX ON words (plain(word))' WHERE current_setting('server_version_num')::int < 170000 \gexec
CREATE FUNCTION is_word(text) RETURNS bool LANGUAGE sql AS 'SELECT $1 IN (TABLE public.words)';
CREATE DOMAIN coming timestamptz CHECK (VALUE >= now());
CREATE TABLE bookings (word text CHECK (is_word(word)), day coming, hour timestamptz CHECK (hour >= now()));
INSERT INTO bookings VALUES ('tea', now(), now());
CREATE FUNCTION first_word(int) RETURNS text IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN (TABLE public.words); END';
CREATE TABLE articles (n int, word text NOT NULL GENERATED ALWAYS AS (first_word(n)) STORED);
INSERT INTO articles VALUES (1);
CREATE RULE twice AS ON DELETE TO bookings DO (NOTIFY one; NOTIFY two);
ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO PUBLIC;
REVOKE ALL ON DATABASE app FROM PUBLIC;
CREATE DATABASE "app's other" ENCODING LATIN1 TEMPLATE template0;
ALTER DATABASE app CONNECTION LIMIT 1;
\connect "app's other"
CREATE SCHEMA U&"\00e4" CREATE TABLE t (n int CHECK (session_user = 'app'));
INSERT INTO U&"\00e4".t VALUES (1);

\connect app postgres
CREATE FUNCTION given(int) RETURNS int LANGUAGE internal AS 'int4abs';
CREATE FUNCTION quiet() RETURNS int LANGUAGE sql SET session_replication_role = replica AS 'SELECT 1';
ALTER FUNCTION given OWNER TO app;
ALTER FUNCTION quiet OWNER TO app;
CREATE TABLE "other part" PARTITION OF parts FOR VALUES IN (2);
CREATE TABLE heir () INHERITS (shared.reports, shared.units);
ALTER TABLE "other part" OWNER TO "Team's ""B""";
ALTER TABLE heir OWNER TO app;
EOF
pg_dumpall | gzip >dump
remove

start_empty
python3 "$loader" dump | sql >/dev/null
without_keys() { sed -E '/^\\(un)?restrict /d'; }
gzip -d <dump | without_keys >before
pg_dumpall | without_keys | diff before -
equal "$(sql app -c 'TABLE kept' -c "SELECT extowner::regrole FROM pg_extension WHERE extname = 'citext'" | xargs)" "1 app"
equal "$(sql -c 'SELECT count(*) FROM pg_parameter_acl')" 0

echo "what today's rows no longer allow is left undone, with a warning; a trusted dump comes back alike"
sql >/dev/null <<'EOF'
CREATE TABLE parents (n int PRIMARY KEY);
CREATE TABLE children (n int REFERENCES parents);
CREATE MATERIALIZED VIEW shares AS SELECT 1 / n FROM children;
SET session_replication_role = replica;
INSERT INTO children VALUES (0);
DROP DATABASE app;
DROP DATABASE "app's other";
EOF
pg_dumpall >broken
remove
start_empty
PYTHONPATH=${loader%/*} python3 -Bc 'import loader, sys
sys.stdout.buffer.writelines(loader.convert(sys.stdin.buffer, is_trusted=True))' <broken >script
expect 0 sql -f script
contains "$err" "a foreign key is NOT VALID"
contains "$err" "a materialized view is left to be refreshed: division by zero"
equal "$(sql -c 'TABLE children')" 0
expect 1 sql -c 'INSERT INTO children VALUES (1)'

sed '/^COPY public/q' before | gzip >short
expect 1 python3 "$loader" short
contains "$err" "the dump ends within"
