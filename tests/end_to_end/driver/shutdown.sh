#!/bin/sh
# shutdown.sh - a machine that ignores a shutdown is not reported as stopped, and its power is cut after a minute
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hoster.sh"

hosts_network "$@"
hoster_start
cd "$test_dir"
printf '%s\n' 'topology: standalone' 'provider: hoster' 'config: {workload: {command: [sleep, infinity]}}' >site.yaml

expect 0 memories deploy site.yaml --name site
hoster_faults '{"ignores_shutdown": true}'
expect 1 memories stop site --timeout 10
equal "$(machine_of node1 state)" running
equal "$({ memories status site --json || :; } | jq -r .status)" unavailable
{ memories status site || :; } | finds "machine/node1 is still powered on"

echo "a forced shutdown that is denied is reported"
hoster_faults '{"force_status": 403}'
expect 1 memories stop site --timeout 100
contains "$err" 403

hoster_faults '{"force_status": 202}'
expect 0 memories stop site
equal "$(machine_of node1 state)" stopped
equal "$({ memories status site --json || :; } | jq -r .status)" stopped

echo "nor is a machine that was switched on in the console"
at_console node1 on
is_not_stopped() { [ "$(memories show site --json | jq -r .status)" != stopped ]; }
wait_until 60 is_not_stopped
