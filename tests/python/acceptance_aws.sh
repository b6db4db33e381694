#!/bin/sh
# acceptance_aws.sh - standalone deployments, their metrics and the manager, on simulated AWS (acceptance.py)
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/python/env.sh"

cloud_machines
start_aws
SIMULATOR_URL=$cloud_url python3 "$srcdir/tests/python/acceptance.py" Aws
cloud_is state '{}'
