#!/bin/sh
# balancer_booted.sh [standalone] [swarm] [domain] - booted machines behind Azure's balancer lose no request to a change
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"
. "$srcdir/tests/end_to_end/lib/cloud_balancer.sh"

cloud_booted_machines "$@"
start_azure

machine_of() {
    cloud_ask "next('vm-' + one['properties']['vmId'] for one in state['virtualMachines']
        if one['properties']['osProfile']['computerName'].endswith('$1'))"
}

# memories does not learn the members' health here, so the simulator is asked.
health_is() { [ "$(cloud_ask "[health for one in look('balancers').values() for _, health in sorted(one.items())] == $1")" = True ]; }

balanced_lives "$@"
equal "$(cat "$test_dir/azure.log")" ""
