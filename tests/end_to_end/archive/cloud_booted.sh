#!/bin/sh
# cloud_booted.sh [CLOUD] - a cloud's node gets its archive by an update, outside of its user data, and a new machine goes on with it
# shellcheck disable=SC2086 # $secrets are words
. "${srcdir:-.}/tests/env.sh"
cloud=${1:-aws}
# shellcheck source=tests/end_to_end/lib/aws.sh
. "$srcdir/tests/end_to_end/lib/$cloud.sh"
. "$srcdir/tests/end_to_end/lib/cloud_booted.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"
. "$srcdir/tests/end_to_end/lib/seaweedfs.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
cloud_booted_machines "$cloud"
need_archive_on_machines
cd "$test_dir" || exit
"start_$cloud"
cloud_seen_as 203.0.113.1
start_seaweedfs
start_archive_bucket 203.0.113.1

write_shop 1 'to: "s3://bucket/shop", every: 5s' "region: $cloud_region"
expect 0 memories deploy shop.yaml --provider "$cloud" --set backup=null
sql_of shop "INSERT INTO orders (item) VALUES ('tea')"
expect 0 memories update shop shop.yaml $secrets
status_says shop running
cloud_hides 'a passphrase with'
moment=$(now)
sql_of shop 'DELETE FROM orders'

cloud_lose node1
expect 0 memories heal shop
wait_until 60 status_says shop running
expect 0 memories restore shop --at "$moment" --yes
equal "$(sql_of shop 'SELECT item FROM orders')" tea
gone shop
