#!/bin/sh
# production.sh - types the commands of docs/production.md and prints their seconds; between them, the world does its part
#
# With MEMORIES_TEST_PACKAGES=DIRECTORY, memories is that of the Debian packages there.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/django_site.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"
. "$srcdir/tests/end_to_end/lib/seaweedfs.sh"
. "$srcdir/tests/end_to_end/lib/guide.sh"
. "$srcdir/tests/end_to_end/examples/production_setup.sh"

prepare_world
start_archive_bucket 10.0.0.1
unset MEMORIES_PASSPHRASE
open_guide docs/production.md
passphrase="what only Ann and Bob know"

# The servers' keys are not those of the state.
copy_secrets() {
    sed 's/AKIASIMULATOR/AKIANODES/; s/simulated secret/secret of nodes/' "$test_dir/keys" >~/archive-keys
    cp "$test_dir/passphrase" ~/archive-passphrase
}

echo "Ann deploys"
become ann 2
copy_secrets
start_project
export MEMORIES_STATE_PASSPHRASE="$passphrase" # in place of a terminal
follow_to 'state init'
unset MEMORIES_STATE_PASSPHRASE
follow_to 'memories init'
use_test_authority
follow_to deploy
wait_until 30 visit /orders
follow_to status
visit /static/admin/css/base.css | finds body
token=$(visit /admin/login/ -c ~/cookies | sed -n 's/.*"csrfmiddlewaretoken" value="\([^"]*\)".*/\1/p')
visit /admin/login/ -b ~/cookies -e https://shop.example.org/ -d "csrfmiddlewaretoken=$token&username=a&password=b" |
    finds 'Please enter the correct username'

echo "Bob ships a migration, under load"
become bob 3
copy_secrets
cp -R "$test_dir/ann/shop/." .
add_column
begin_orders tea
follow_to update
nothing_lost "a version with a migration"
has_orders tea
equal "$(memories run shop -- psql -Atc 'SELECT count(note) FROM shop_order')" 0
secret=$(memories show shop --reveal SECRET_KEY)

echo "Ann's machine and the server are lost"
saved=$(orders)
await_archive shop
rm -r "$test_dir/ann"
host_cut_power 1
follow_to --forget
point_at 2
follow_to --from
wait_until 30 visit /orders -o /dev/null
equal "$(orders)" "$saved"
equal "$(memories show shop --reveal SECRET_KEY)" "$secret"
equal "$(acme_certificates)" 2

echo "the database moves, under load"
follow_to db.yaml
begin_orders milk
follow_to workload.database=null
end_load "the move, in which writes fail"
memories status shop | lacks 'restart is due'
workers=$(on_host 2 'pgrep gunicorn')
expect 0 memories backup shop ~/moved.backup
equal "$(on_host 2 'pgrep gunicorn')" "$workers"

echo "the primary loses its power, under load"
primary=$(memories status db --json | jq -r .leader)
primary=$((${primary#node} + 2))
begin_orders sugar
wait_until 30 eval 'orders | finds "^sugar [0-9][0-9]"'
host_cut_power $primary
wait_until 40 visit /orders -o /dev/null -d 'after the failover'
follow_to status
end_load "the failover"
for word in tea milk sugar; do has_orders $word; done
host_boot $primary

echo "nothing is left"
skip_to 'memories delete' # next_release.sh upgrades a server
follow_to delete
close_guide
for number in 2 3 4 5; do is_as_before $number; done
