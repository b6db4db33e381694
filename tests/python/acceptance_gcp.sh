#!/bin/sh
# acceptance_gcp.sh - a cluster of real etcd members on simulated Google Cloud (acceptance.py)
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/python/env.sh"
command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"

cloud_machines
start_gcp
SIMULATOR_URL=$cloud_url python3 "$srcdir/tests/python/acceptance.py" Gcp
cloud_is state '{}'
