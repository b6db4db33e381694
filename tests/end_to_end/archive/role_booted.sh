#!/bin/sh
# role_booted.sh - a node on AWS writes and restores its archive without keys, and its application can't get the role
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"
. "$srcdir/tests/end_to_end/lib/seaweedfs.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
cloud_booted_machines
need_archive_on_machines
cd "$test_dir" || exit
start_aws
cloud_seen_as 203.0.113.1
cloud_steer profile '"memories-keeper"'
start_seaweedfs
start_archive_bucket 203.0.113.1
address="s3://bucket/shop?endpoint=$AWS_ENDPOINT_URL_S3"

# The simulator's metadata service. 7: curl could not connect.
asks='curl -sf -m 20 http://169.254.169.254/latest/meta-data/iam/security-credentials/'
only_root_has_role() {
    equal "$(among_data shop "$asks")" memories-keeper
    expect 7 memories run shop -- sh -c "$asks"
}

write_shop 1 "to: \"$address\", every: 5s, role: memories-keeper" "region: $cloud_region"
expect 0 memories deploy shop.yaml --provider aws --set backup=null
among_data shop "mkdir -p /usr/local/share/ca-certificates
    echo '$(cat bucket.crt)' >/usr/local/share/ca-certificates/bucket.crt && update-ca-certificates"
sql_of shop "INSERT INTO orders (item) VALUES ('tea')"

# This update reboots the machine.
expect 0 memories update shop shop.yaml --secret archive-passphrase=passphrase
await_archive shop
only_root_has_role

moment=$(now)
sql_of shop 'DELETE FROM orders'
expect 0 memories restore shop --at "$moment" --yes
equal "$(sql_of shop 'SELECT item FROM orders')" tea
expect 0 memories delete shop --yes

# The operator's own credentials, as in the agent's restore test. The node had PostgreSQL 17.
expect 0 memories backups "$address"
restore_here() { memories deploy --from "$address" --at "$moment" --name copy --provider local --set backup=null --set region=null; }
if [ -x /usr/lib/postgresql/17/bin/postgres ]; then
    expect 0 restore_here
else
    expect 1 restore_here
    contains "$err" "Restore on the system that wrote the archive"
    # The keys bring the bucket's certificate authority to the new node.
    expect 0 memories deploy --from "$address" --at "$moment" --name copy --set backup=null --secret archive-keys=keys
fi
equal "$(sql_of copy 'SELECT item FROM orders')" tea
