#!/bin/sh
# An application with a database and files goes back to a moment, across a migration, and comes back from its archive alone.
# shellcheck disable=SC2086 # $secrets are words
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
cd "$test_dir" || exit
archive=$test_dir/archive
prepare_cheap_archive "$archive"
use_public_pgbackrest
write_shop 1 "to: $archive, every: 3s"

# Nobody would know a random passphrase.
expect 3 memories deploy shop.yaml
contains "$err" '--secret archive-passphrase=FILE'
expect 0 memories deploy shop.yaml $secrets
equal "$(status_of shop '[.status, .archive.lags, .archive.problem] | @csv')" '"running",false,'

make_shop_history
lacks -r -e plain-old-upload -e plain-tea -e schema.sql "$archive"

expect 2 memories restore shop --at '2001-01-01 12:00 UTC' --yes
contains "$err" 'it covers from'
expect 0 memories restore shop --at "$moment" --yes
equal "$(sql_of shop 'SELECT count(item) FROM orders')" 1000
equal "$(among_data shop 'cat uploads/* | sort; sort -u started' | xargs)" 'new plain-old-upload 1'

# A deletion sends the last commits, long before the next transfer is due.
expect 0 memories update shop --set backup.archive.every=10m --set update.watch_s=0
sql_of shop "INSERT INTO orders (item) VALUES ('very last')"
expect 0 memories delete shop --yes
MEMORIES_STATE_DIR=$test_dir/elsewhere
expect 0 memories deploy --from "$archive"
equal "$(sql_of shop 'SELECT count(item) FROM orders')" 1001
