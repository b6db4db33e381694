#!/bin/sh
# trial_booted.sh [STAGE…] - the full trial works on booted machines, within a quota of 4 vCPUs
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/cloud_trial.sh"

cloud_booted_machines "$@"
need_swarm
# In this test's own mount namespace, the simulator says which addresses the balancer's name has.
echo "127.0.0.1 localhost" >"$test_dir/hosts"
mount --bind "$test_dir/hosts" /etc/hosts || skip "/etc/hosts can't be replaced"
start_aws --hosts "$test_dir/hosts"
cloud_steer settings '{"vcpu_limit": 4}'
full_trial "$@"
