#!/bin/sh
# An archive of release 1.1.0 opens whole without pgBackRest's internal commands, and continues in format 2 without a gap.
# shellcheck disable=SC2086 # $secrets are words
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
cd "$test_dir" || exit
archive=$test_dir/archive
previous=${MEMORIES_RELEASES_DIR:-}/memories-213c3b7d9/bin/memories
[ -x "$previous" ] || skip "release 1.1.0 is not built: tests/frozen/build-releases"
previous_path=$PATH
previous() { env -i HOME="$HOME" PATH="$previous_path" MEMORIES_PASSPHRASE="$MEMORIES_PASSPHRASE" MEMORIES_STATE_DIR="$MEMORIES_STATE_DIR" "$previous" "$@"; }

# write NUMBER - to PostgreSQL, to SQLite, and to a file
write() {
    sql_of shop "INSERT INTO orders (item) VALUES ('$1')"
    among_data shop "echo $1 >upload; python3 -c 'import sqlite3; sqlite3.connect(\"a.db\").execute(\"PRAGMA user_version = $1\")'"
    await_archive shop
}

# comes_back NUMBER [OPTION…]
comes_back() {
    number=$1
    shift
    expect 0 memories deploy --from "$archive" --name copy --set backup=null "$@"
    equal "$(sql_of copy 'SELECT max(item) FROM orders') $(among_data copy 'cat upload; od -An -j63 -N1 -tu1 a.db' | xargs)" "$number $number $number"
    expect 0 memories delete copy --yes
}

prepare_cheap_archive "$archive"
write_shop 1 "to: $archive, every: 2s" 'isolation: process'
expect 0 previous deploy shop.yaml $secrets
use_public_pgbackrest
write 1
first=$(now)
write 2
equal "$(ls "$archive/catalog")" 1
comes_back 1 --at "$first"
comes_back 2

expect 0 memories update shop
# A service that restarted for its settings would load the previous program, and keep it.
expect 0 memories exec shop --service memories-archive -- sh -c 'cd "$MEMORIES_ARCHIVE" && test ! archiver.py -nt settings.json'
write 3
third=$(now)
write 4
equal "$(memories backups shop --json | jq -c '.archive | [(.spans, .base_backups | length), .damage]')" '[1,1,null]'
is_verified() { status_of shop .archive.verified_at | finds Z; }
wait_until 60 is_verified
status_says shop running
comes_back 1 --at "$first"
comes_back 3 --at "$third"

expect 1 previous backups "$archive"
contains "$err" 'needs a later version'
