#!/bin/sh
# trial_booted.sh [STAGE…] - the full trial works on booted machines, within a quota of 4 vCPUs
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/cloud_trial.sh"

cloud_booted_machines "$@"
need_swarm
start_azure
cloud_steer settings '{"quotas": {"cores": 4}}'
full_trial "$@"
