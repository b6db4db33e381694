#!/bin/sh
# production.sh - types the commands of docs/production.md and prints their seconds; between them, the world does its part
#
# With MEMORIES_TEST_PACKAGES=DIRECTORY, memories is that of the Debian packages there.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/django_site.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"
. "$srcdir/tests/end_to_end/lib/seaweedfs.sh"
. "$srcdir/tests/end_to_end/lib/guide.sh"
. "$srcdir/tests/end_to_end/examples/production_setup.sh"

prepare_world
open_guide docs/production.md
passphrase="what only Ann and Bob know"

has_backed_up() { grep -q "made the backup s3://bucket/backups/shop.*\.00000$1\." "$agent_log"; }

echo "Ann deploys"
become ann 2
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
agent_start
wait_until 30 has_backed_up 1

echo "Bob ships a migration, under load"
become bob 3
cp -R "$test_dir/ann/shop/." .
add_column
begin_orders tea
follow_to update
nothing_lost "a version with a migration"
has_orders tea
equal "$(memories run shop -- psql -Atc 'SELECT count(note) FROM shop_order')" 0
secret=$(memories show shop --reveal SECRET_KEY)

echo "an hour later Ann's agent makes a backup; then her machine and the server are lost"
saved=$(orders)
agent_stop
agent_clock_ahead 3600
# shellcheck disable=SC2034 # for agent_start
agent_env=HOME=$test_dir/ann
agent_start
wait_until 30 has_backed_up 2
agent_kill
visit /orders -o /dev/null -d 'too late'
expect 0 memories backup shop "$test_dir/ann/lost.backup" # does not hide the last one in the bucket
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
