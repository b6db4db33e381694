#!/bin/sh
# production.sh - a Django site with shared state and an archive moves to a database with failover, by docs/topologies/postgres/moving.md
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

echo "the site"
export HOME="$test_dir/home"
mkdir -p ~/shop
cd ~/shop
# The servers' keys are not those of the state.
sed 's/AKIASIMULATOR/AKIANODES/; s/simulated secret/secret of nodes/' "$test_dir/keys" >~/archive-keys
cp "$test_dir/passphrase" ~/archive-passphrase
start_project
ssh admin@web1.example.org true
expect 0 env MEMORIES_STATE_PASSPHRASE="what only the team knows" memories state init s3://bucket/state
expect 0 memories init --provider ssh --set 'hosts=[admin@web1.example.org]' --set network.domain=shop.example.org \
    --set 'backup={archive: {to: "s3://bucket/shop", keep: 14d}}'
use_test_authority
expect 0 memories deploy memories.yaml --secret "archive-keys=$HOME/archive-keys" --secret "archive-passphrase=$HOME/archive-passphrase"
wait_until 30 visit /orders
visit /static/admin/css/base.css | finds body
token=$(visit /admin/login/ -c ~/cookies | sed -n 's/.*"csrfmiddlewaretoken" value="\([^"]*\)".*/\1/p')
visit /admin/login/ -b ~/cookies -e https://shop.example.org/ -d "csrfmiddlewaretoken=$token&username=a&password=b" |
    finds 'Please enter the correct username'
begin_orders tea
nothing_lost "before the move"

echo "the database moves, under load"
open_guide docs/topologies/postgres/moving.md
follow_to db.yaml
begin_orders milk
follow_to workload.database=null
end_load "the move, in which writes fail"
memories status shop | lacks 'restart is required'
workers=$(on_host 1 'pgrep gunicorn')
expect 0 memories backup shop ~/moved.backup
equal "$(on_host 1 'pgrep gunicorn')" "$workers"

echo "the primary loses its power, under load"
primary=$(memories status db --json | jq -r .leader)
primary=$((${primary#node} + 1))
begin_orders sugar
wait_until 30 eval 'orders | finds "^sugar [0-9][0-9]"'
host_cut_power $primary
wait_until 40 visit /orders -o /dev/null -d 'after the failover'
finish_guide
end_load "the failover"
for word in tea milk sugar; do has_orders $word; done
host_boot $primary

echo "nothing is left"
expect 0 memories delete shop db
for number in 1 2 3 4; do is_as_before $number; done
