#!/bin/sh
# Neither a typing error, a rollback nor a deletion takes an archive's past without a warning.
# shellcheck disable=SC2086 # $secrets are words
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
cd "$test_dir" || exit

archive=$test_dir/archive
prepare_cheap_archive "$archive"
cat >shop.yaml <<END
name: shop
topology: standalone
config: {defaults: "1.2", update: {watch_s: 0}, workload: {command: [sleep, infinity]}}
END

# shellcheck disable=SC2016 # for the node's shell
setting() { memories exec shop --service memories-archive -- sh -c 'cat "$MEMORIES_ARCHIVE/settings.json"' | jq -r "$1"; }

echo "weeks, months and years"
expect 0 memories deploy shop.yaml
echo AWS_ACCESS_KEY_ID=revoked >keys
expect 0 memories update shop $secrets --secret keys=keys \
    --set "backup.archive={to: $archive, keep: 4w, keys: 'secret:keys'}"
equal "$(setting '.keep_s / 86400')" 28
expect 0 memories plan shop --set backup.archive.keep=6mo
contains "$out" 186d
echo "$out$err" | lacks 'shortened\|this changes only'
expect 3 memories plan shop --set backup.archive.keep=6months
contains "$err" 'mo (months)'

echo "a shorter keep"
expect 0 memories plan shop --set backup.archive.keep=6m
contains "$err" 'if you mean months, write 6mo'
contains "$err" 'will delete all history older than 6m'
expect 0 memories plan shop --set backup.archive.keep=1d --set "backup.archive.to=$archive-2"
echo "$out$err" | lacks shortened
expect 0 memories update shop --set backup.archive.keep=null --quiet
contains "$err" 'shortened from 28d to 14d (the default)'
contains "$err" 'waits 24 hours'
contains "$err" '--set backup.archive.keep=28d'
expect 0 memories rollback shop --dry-run
contains "$err" 'keep stays 14d'

echo "a rollback keeps the settings and their secrets"
echo AWS_ACCESS_KEY_ID=valid >keys
expect 0 memories update shop --set backup.archive.keep=1y --secret keys=keys
has_last_settings() { equal "$(setting '"\(.keep_s / 86400) \(.access.keys)"')" '366 AWS_ACCESS_KEY_ID=valid'; }
expect 0 memories rollback shop
contains "$err" 'are not rolled back'
has_last_settings
expect 0 memories rollback shop 1
has_last_settings

echo "a failed update's settings are discarded"
expect 4 memories update shop --set "backup.archive.to=$test_dir/absent/archive" --set backup.archive.keep=2y
equal "$(status_of shop '"\(.status) \(.archive.address)"')" "running $archive"
has_last_settings

echo "a takeover that fails leaves no request behind"
mv "$archive/catalog" catalog
expect 1 memories update shop --take-over-archive
contains "$err" 'was not taken over'
equal "$(setting .takeover)" null
mv catalog "$archive/catalog"
expect 0 memories resume shop
equal "$(setting .takeover)" null

echo "with earlier defaults, only the keys and a longer keep stay"
expect 0 memories update shop --set defaults=1.1 --set backup.archive.every=30s
expect 0 memories rollback shop 1 --dry-run
contains "$err" 'turns backup.archive off'
expect 0 memories rollback shop 2 --dry-run
contains "$out" backup.archive.every
echo "$out" | lacks 'backup.archive.ke'
expect 0 memories update shop --set backup.archive.keep=6m
expect 0 memories rollback shop
has_last_settings

prepare_cheap_archive "$archive-2"
echo AWS_ACCESS_KEY_ID=other >keys
expect 0 memories update shop --set "backup.archive.to=$archive-2" --set backup.archive.keep=2y --secret keys=keys
expect 0 memories rollback shop
equal "$(setting .access.to)" "$archive"
has_last_settings

expect 0 memories delete shop --quiet
contains "$err" 'its passphrase is deleted'
