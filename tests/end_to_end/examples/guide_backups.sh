#!/bin/sh
# guide_backups.sh - types the guide's chapters on backups and on a team; between the commands, the world does its part
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/examples/guide_setup.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
unset MEMORIES_PASSPHRASE
PASSPHRASE="what only Ann and Bob know"

# reach_state PART - follow_to, with a person's keys, and a variable in place of the terminal
reach_state() {
    mkdir ~/.aws
    fill_in_keys AKIASIMULATOR 'simulated secret' >~/.aws/config
    export MEMORIES_STATE_PASSPHRASE="$PASSPHRASE"
    follow_to "$1"
    unset MEMORIES_STATE_PASSPHRASE
}

begin_guide
deploy_first_site

chapter backups
fill_in_keys AKIANODES 'secret of nodes' >~/archive-keys
follow_to 'memories backups'
instead 14:05 "$(now)"
follow_to curl
await_archive shop
instead 15:00 "$(now)"
follow_to Oolong
await_archive shop
follow_to 'delete old'
lacks setval ~/orders.sql
cmp ~/logo.png ~/old-logo.png
secret=$(memories show shop --reveal ADMIN_TOKEN)
await_archive shop
host_cut_power 1
follow_to --forget
set_records a "$domain" "$(host_address 2)"
follow_to --from
wait_until 60 has_certificate
finish_guide
has_logo
equal "$(memories show shop --reveal ADMIN_TOKEN)" "$secret"
equal "$(acme_certificates)" 2

chapter team
reach_state 'state init'
follow_to 'state push'
become bob
cp -R "$stage/ann/shop" .
cd shop
reach_state 'state join'
begin_load "https://$domain/orders" --authority "$acme_trusted" --pause 0.2 --body "tea SERIAL" --written "$test_dir/written"
follow_to update
nothing_lost "a colleague's migration"
equal "$(sql_of shop "SELECT count(*) FROM orders WHERE item LIKE 'tea %' AND note IS NULL")" "$(wc -l <"$test_dir/written")"
follow_to chmod
for file in archive-keys archive-passphrase; do cmp ~/$file "$stage/ann/$file"; done
export MEMORIES_STATE_DIR="$test_dir/ci"
finish_guide
