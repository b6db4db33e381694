#!/bin/sh
# An archive outlives restores that fail or are undone, copies of its deployment, and the move to a successor.
# shellcheck disable=SC2086 # $secrets are words
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
cd "$test_dir" || exit
archive=$test_dir/archive
prepare_cheap_archive "$archive"
write_shop 1 "to: $archive, every: 3s"

expect 0 memories deploy shop.yaml $secrets
make_shop_history
expect 0 memories restore shop --at "$moment" --yes

# Data that don't work make way for the former ones, with their release; and a restore can be undone.
among_data shop 'touch poison'
poisoned=$(now)
await_archive shop
expect 0 memories restore shop --at "$migrated" --yes
equal "$(sql_of shop 'SELECT article FROM orders')" coffee
expect 0 memories run shop -- psql other -c 'SELECT 1'
expect 1 memories restore shop --at "$poisoned" --yes
contains "$err" 'is running with its previous data'
equal "$(sql_of shop 'SELECT article FROM orders') $(among_data shop 'tail -n 1 started')" 'coffee 2'

# Neither another deployment nor a copy writes there.
expect 1 memories deploy shop.yaml $secrets --name other
contains "$err" 'the archive belongs to'
expect 1 env MEMORIES_PASSPHRASE=wrong memories deploy --from "$archive" --name copy
contains "$err" passphrase
expect 0 memories deploy --from "$archive" --at "$moment" --name copy
equal "$(sql_of copy 'SELECT count(item) FROM orders')" 1000
status_says copy 'degraded: .*this deployment is a copy'
test ! -e "$archive/catalog/2"
expect 0 memories update copy --set backup=null
status_says copy running
lacks -rs 'a passphrase with' "$MEMORIES_STATE_DIR/local/$(status_of copy .deployment_id)"
expect 0 memories delete copy --yes

# A stop sends the last commits. The successor goes on with the archive, and keeps its past.
sql_of shop "INSERT INTO orders (article) VALUES ('last')"
expect 0 memories stop shop
elsewhere() (MEMORIES_STATE_DIR=$test_dir/elsewhere && "$@")
delete_elsewhere() { elsewhere delete_deployments; }
at_exit delete_elsewhere
expect 0 elsewhere memories deploy --from "$archive" $secrets
equal "$(elsewhere sql_of shop 'SELECT count(*) FROM orders')" 2
elsewhere status_says shop running
expect 0 memories start shop
status_says shop 'degraded: .*no longer writes to the archive'
equal "$(find "$archive/catalog" -name '1-*')" ''
expect 0 elsewhere memories restore shop --at "$moment" --yes
echo "$out$err" | lacks 'secret, changed'
equal "$(elsewhere sql_of shop 'SELECT count(item) FROM orders')" 1000

# Each release in the archive has all secrets, so a node that can't be deleted knows even those that only the agent uses.
echo http://127.0.0.1:1/hook >hook
expect 0 elsewhere memories update shop --set notify.webhook=secret:hook --secret hook=hook
expect 0 elsewhere memories stop shop
expect 0 elsewhere memories delete shop --yes --forget --fault local:destroy:1:failed
contains "$err" 'the secrets that the machine may know: archive-passphrase, hook. '
