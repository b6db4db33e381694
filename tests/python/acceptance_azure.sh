#!/bin/sh
# acceptance_azure.sh - a swarm of real Docker Engines on simulated Azure (acceptance.py)
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"
. "$srcdir/tests/python/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
need_swarm

cloud_machines
start_azure
SIMULATOR_URL=$cloud_url python3 "$srcdir/tests/python/acceptance.py" Azure
cloud_is state '{}'
