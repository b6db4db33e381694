#!/bin/sh
# balancer_booted.sh [standalone] [swarm] [domain] - booted machines behind a Network Load Balancer lose no request to a change
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/cloud_balancer.sh"

cloud_booted_machines "$@"
# In this test's own mount namespace, the simulator says which addresses the balancer's name has.
echo "127.0.0.1 localhost" >"$test_dir/hosts"
mount --bind "$test_dir/hosts" /etc/hosts || skip "/etc/hosts can't be replaced"
start_aws --hosts "$test_dir/hosts"

machine_of() {
    aws_ask "next(one['id'] for one in state['instance']
        if '$1:' in one['tags'].get('memories-members', '').split(',')[one['index']] or one['tags']['Name'].endswith('-$1'))"
}
address_of() { getent ahostsv4 "$1" | sed -n '1s/ .*//p'; }

balanced_lives "$@"
equal "$(cat "$test_dir/aws.log")" ""
