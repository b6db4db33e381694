#!/bin/sh
# static_ips.sh - etcd on AWS with elastic IP addresses: its own client finds all members, whatever is done to them
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/cloud_static_ips.sh"

need_etcd
aws_machines
start_aws
export MEMORIES_CONSISTENT_AFTER_S=2 # for so long a new address that is gone may only be hidden

reserved_addresses='[one["ip"] for one in state.get("address", [])]'
machine_ids='[one["id"] for one in state["instance"]]'
release_by_hand() { cloud_steer release "\"$1\""; }

static_cluster_lives
