#!/bin/sh
# static_ips.sh - network.static_ips on Google Cloud: etcd's members are reached at addresses that stay
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/cloud_static_ips.sh"

need_etcd
cloud_machines
start_gcp
cloud_steer role "$(cat "$srcdir/docs/providers/gcp-role.json")"

reserved_addresses='[one["address"] for one in state.get("addresses", [])]'
machine_ids='[one["id"] for one in state["instances"]]'

release_by_hand() {
    name=$(cloud_ask 'next(one["name"] for one in state["addresses"] if one["address"] == "'"$1"'")')
    gcp_detach "$name"
    cloud_steer unreserve "[\"$name\"]"
}

static_cluster_lives
equal "$(cat "$test_dir/gcp.log")" ""
