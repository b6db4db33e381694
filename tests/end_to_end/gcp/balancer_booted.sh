#!/bin/sh
# balancer_booted.sh [standalone] [swarm] [domain] - booted machines behind Google's balancer lose no request to a change
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/cloud_balancer.sh"

cloud_booted_machines "$@"
start_gcp

machine_of() { cloud_ask "next('instance-' + one['id'] for one in state['instances'] if one['name'].endswith('-$1'))"; }

balanced_lives "$@"
equal "$(cat "$test_dir/gcp.log")" ""
