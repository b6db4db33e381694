#!/bin/sh
# shipped.sh - on AWS each new or updated node gets its launcher by shipment, before the next node has its turn
#
# With the argument 1.0 the cluster has these defaults, and the launcher comes through etcd.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"
. "$srcdir/tests/end_to_end/lib/postgres_data.sh"

export MEMORIES_DEFAULTS="${1:-${MEMORIES_DEFAULTS:-1.1}}"
cloud_booted_machines
need_postgres_on_machines
refuse_logins
start_aws
cloud_seen_as 203.0.113.1
cd "$test_dir"

echo "{topology: postgres, provider: aws, name: db, config: {region: $cloud_region}}" >db.yaml
expect 0 memories deploy db.yaml
cloud_hides 'def supervise'
postgres_sql db 'CREATE TABLE orders AS SELECT 7'
equal "$(postgres_sql db 'SHOW tcp_keepalives_idle')" 60

echo "a successor gets it, and goes on with its data disk"
aws_steer terminate "[\"$(postgres_output db "$(postgres_node db standby)" instance_id)\"]"
expect 0 memories heal db
wait_until 60 postgres_is_settled db

echo "a new node works before the others take their turns"
expect 0 memories update db --set postgres.nodes=4 --set postgres.parameters.work_mem=8MB
equal "$(postgres_sql db 'SHOW work_mem')" 8MB
equal "$(postgres_sql db 'TABLE orders')" 7
gone db
