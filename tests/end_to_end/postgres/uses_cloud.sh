#!/bin/sh
# uses_cloud.sh [CLOUD] - the recipe of docs/topologies/postgres/applications.md: the database's firewall follows the application
. "${srcdir:-.}/tests/env.sh"
cloud=${1:-aws}
# shellcheck source=tests/end_to_end/lib/aws.sh
. "$srcdir/tests/end_to_end/lib/$cloud.sh"
. "$srcdir/tests/end_to_end/lib/postgres_data.sh"
. "$srcdir/tests/end_to_end/lib/uses.sh"

cloud_booted_machines "$cloud"
need_postgres_on_machines
refuse_logins
"start_$cloud"
cloud_seen_as 203.0.113.1
cd "$test_dir" || exit 1

for file in db.yaml shop.yaml; do
    sed -n "/^    # $file/,/^\$/s/^    //p" "$srcdir/docs/topologies/postgres/applications.md" |
        sed 's/uses: .db./uses: [{name: db, database: app}]/' >$file # where this machine sees its rows
    expect 0 memories deploy $file --provider "$cloud" --set "region=$cloud_region"
done
started=$(sql_here 'SELECT pg_postmaster_start_time()')
wait_until 20 has_visits 1
first=$(public_ip_of shop)
lets_in "$first" True

echo "an update of the database keeps the rule"
expect 0 memories update db
lets_in "$first" True

echo "it follows the application's address"
expect 0 memories stop shop
[ "$cloud" = azure ] || lets_in "$first" False # there a stopped node keeps its address
equal "$(sql_here 'SELECT pg_postmaster_start_time()')" "$started"
expect 0 memories stop db # which keeps its addresses; on AWS only this takes the passwords out of the user data
expect 0 memories start db
expect 0 memories start shop
cloud_hides "$(cat "$MEMORIES_STATE_DIR"/secrets/postgres-*/tokens/app)"
second=$(public_ip_of shop)
lets_in "$second" True
[ "$first" = "$second" ] || lets_in "$first" False
wait_until 40 has_visits 2
memories status shop 2>&1 | lacks 'in `uses`'

echo "and goes with it"
expect 0 memories delete shop
lets_in "$second" False
gone db
