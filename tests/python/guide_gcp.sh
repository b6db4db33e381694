#!/bin/sh
# guide_gcp.sh - the deployment guide's programs for Google Cloud run as they stand, against the simulator
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/python/env.sh"
find_guide
command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
cloud_machines
SIMULATED_PROJECT=my-project # that the guide names
export SIMULATED_PROJECT
start_gcp
export CLOUDSDK_CORE_PROJECT=$SIMULATED_PROJECT

# Machines of two deployments can have the same private address, which the simulated internet does not tell apart.
guide 2
expect 0 memories delete "$(memories list --json | grep -o 'consensus-gcp-[0-9-]*' | sed -n 1p)"
guide 5 7
