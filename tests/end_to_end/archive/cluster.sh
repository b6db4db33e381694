#!/bin/sh
# A cluster's archive, in a real bucket, goes on across a switchover, and across a failover while that bucket hangs.
# shellcheck disable=SC2086 # $secrets are words
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"
. "$srcdir/tests/end_to_end/lib/seaweedfs.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
cloud_alone
cd "$test_dir" || exit
start_seaweedfs
start_archive_bucket 127.0.0.1
echo '{name: db, topology: postgres, config: {backup: {archive: {to: "s3://bucket/db", every: 3s}}}}' >db.yaml
expect 0 memories deploy db.yaml $secrets
add() { postgres_sql db "INSERT INTO steps VALUES ('$1')"; }
steps_of() { postgres_sql "$1" "SELECT string_agg(name, ' ') FROM steps"; }
postgres_sql db 'CREATE TABLE steps (name text)'
add first
early=$(now)

expect 0 memories action db switchover
add switched
await_archive db
wait_until 60 postgres_is_settled db
bucket_hangs
add unsent
primary=$(postgres_node db primary)
postgres_kill_node db "$primary"
wait_until 60 postgres_primary_is_not db "$primary"
wait_until 60 add failed-over
moment=$(now)
postgres_sql db 'DELETE FROM steps'
bucket_returns
expect 0 memories start db
await_archive db

began=$(date +%s)
expect 0 memories restore db --at "$moment" --yes
echo "back after $(($(date +%s) - began)) s"
equal "$(steps_of db)" 'first switched unsent failed-over'
wait_until 60 postgres_is_settled db
expect 0 memories delete db --yes
expect 0 memories deploy --from s3://bucket/db --at "$early"
equal "$(steps_of db)" first
wait_until 60 postgres_is_settled db
