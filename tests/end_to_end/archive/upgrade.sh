#!/bin/sh
# A cluster restores a moment from before its major upgrade, and upgrades those data again.
# shellcheck disable=SC2086 # $secrets are words
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/postgres_newer.sh"
with_newer_postgresql "$@"
. "$srcdir/tests/end_to_end/lib/postgres.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
require_upgradable
cd "$test_dir" || exit

archive=$test_dir/archive
prepare_cheap_archive "$archive"
cat >db.yaml <<END
name: db
topology: postgres
config: {postgres: {version: $older_version}, update: {watch_s: 0}, backup: {archive: {to: $archive}}}
END
expect 0 memories deploy db.yaml $secrets
postgres_sql db "CREATE TABLE steps AS SELECT 'before' AS name"
moment=$(now)
postgres_sql db "UPDATE steps SET name = 'after'"
await_archive db
expect 0 memories update db --set postgres.version="$newer_version"

expect 0 memories restore db --at "$moment"
equal "$(postgres_sql db "SELECT name || ' ' || current_setting('server_version_num')::int / 10000 FROM steps")" \
    "before $newer_version"

# Debian 12's pgBackRest is too old to archive the newer version.
status_of db '.degraded_by // .status' | finds -x 'running\|archive_lag'
is_explained() { status_of db . | finds "pgBackRest is too old"; }
[ "$(pgbackrest version)" != "pgBackRest 2.45" ] || wait_until 60 is_explained
