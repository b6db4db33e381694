#!/bin/sh
# keep.sh - `keep` and `cache` through updates, a rollback and a backup; files that an update would leave behind
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"
command -v redis-server >/dev/null || skip "redis-server is not installed"

inside() { memories run a -- sh -c "$1"; }
version() { echo "$1" >app/version; }
mkdir -p app/public/uploads
echo shipped >app/public/uploads/logo
version 1
worker="services: {worker: sleep 600}"
release='release: cat version >>"%d/released"'
configure "$worker" "$release"
expect 0 memories deploy a.yaml

echo "without the key, written files are named and saved"
inside 'echo first >"public/uploads/a b"; mkdir __pycache__; touch __pycache__/x debug.log'
version 2
expect 0 memories update a a.yaml
contains "$err" "has written public/uploads/a b into its code directory"
inside 'echo second >public/uploads/c; echo rows >db.sqlite3; echo latest >db.sqlite3-wal'

echo "an attempt that fails leaves no stale copy"
expect 1 memories update a a.yaml --set 'workload.keep=[db.sqlite3, public]' \
    --set 'workload.release=echo latest >"%c/app/db.sqlite3-wal"'
contains "$err" "has written db.sqlite3-wal into its code directory since the copy"
inside 'echo later rows >db.sqlite3'

echo "the key brings them back, with those of the running version and the shipped ones"
configure "$worker" "$release" "keep: [public/uploads, db.sqlite3, later.db, .next/cache]" "cache: redis"
expect 0 memories update a a.yaml
echo "$err" | lacks "into its code directory"
equal "$(inside 'cat public/uploads/* db.sqlite3 ~/.kept/db.sqlite3-wal' | xargs)" "first second shipped later rows latest"
inside 'echo new >later.db; touch .next/cache/x; rm "public/uploads/a b"'

echo "the cache has a password, which no argument shows"
redis() { inside "redis-cli --no-auth-warning -u \"\$REDIS_URL\" $1"; }
equal "$(redis 'set job 7')" OK
redis_url=$(inside 'echo $REDIS_URL')
contains "$(redis-cli -u "redis://${redis_url#*@}" get job)" NOAUTH
password=${redis_url%@*}
ps -e -o args >arguments
lacks "${password##*:}" <arguments
started=$(redis 'info server' | matching run_id)

echo "with the key, an update that would lose a file is refused"
inside 'mkdir reports; echo x >reports/may.pdf'
version 3
expect 1 memories update a a.yaml
contains "$err" "has written reports/may.pdf into its code directory, which the new version would not have"
equal "$(inside 'cat version reports/may.pdf' | xargs)" "2 x"
expect 0 memories update a a.yaml --allow-data-loss
kept() { equal "$(inside 'cat version public/uploads/* later.db' | xargs)" "$1 second shipped new"; }
kept 3
equal "$(redis 'info server' | matching run_id)" "$started"

echo "an update back to earlier files runs release, and a rollback does not"
version 2
expect 0 memories update a a.yaml
expect 0 memories rollback a
kept 3
equal "$(xargs <"$(data)/released")" "1 2 2 3 2"

echo "a backup has both"
expect 0 memories backup a a.backup
expect 0 memories delete a
expect 0 memories deploy --from a.backup
kept 3
equal "$(redis 'get job')" 7
expect 3 memories update a --set 'workload.keep=[/etc]'
expect 3 memories update a --set 'workload.keep=[a/../..]'

echo "uploads in a directory of the build, or in one named cache, are named; other caches are only listed"
configure "$worker" "keep: []" "cache: redis" 'build: {command: "mkdir site .next; touch site/x site/built.db .next/x"}' \
    'release: while [ -e "%d/pause" ]; do sleep 0.1; done'
expect 0 memories update a a.yaml
inside 'for each in site/new uploads/cache .next/server var/cache; do mkdir -p $each; echo $each >$each/a; done'
inside 'echo rows | tee site/built.db >var/cache/app.sqlite3'
written="has written site/built.db, site/new/a, uploads/cache/a, var/cache/app.sqlite3 into its code directory"
expect 0 memories status a
contains "$out" "Not Backed Up: caches (node1): .next, var/cache;"
contains "$out" "$written"

echo "an update that ends without its sender warns the next one"
version 4
directory=$(data)
touch "$directory/pause"
expect 1 memories update a a.yaml --timeout 5
rm "$directory/pause"
version 5
expect 0 memories update a a.yaml
contains "$err" "$written"
equal "$(cat "$directory/.left-behind/site/new/a")" site/new
equal "$(cat "$directory/.left-behind/site/built.db")" rows

echo "a new kept path below a cache gets its files"
inside 'mkdir -p tmp/storage; echo upload >tmp/storage/a; echo junk >tmp/other'
expect 0 memories update a --set 'workload.keep=[tmp/storage]'
echo "$err" | lacks -e tmp/other -e "into its code directory"
contains "$err" "starts without the caches in tmp,"
equal "$(inside 'cat tmp/storage/a')" upload
expect 0 memories delete a
