#!/bin/sh
# restore_test.sh - the copy in a backup's restore test is checked by the name of its site, and orders no certificate
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/sites.sh"
prepare_sites
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/agent_backups.sh"

deploy_one "exec python3 $srcdir/tests/end_to_end/sites/named_app.py %a 8080 one" "prove_isolation: process" \
    --set 'workload.ports=[8080]' --set 'workload.health={path: /, start_period_s: 30}' \
    --set "network={domain: Bücher.TEST., acme: $acme, request_log: short, trusted_proxies: [192.0.2.1]}"
point_at one xn--bcher-kva.test
await_site xn--bcher-kva.test
on_day 0
wait_until 90 state_is .backup.proven_number 1
agent_stop
echo "orders: $(acme_orders)"
equal "$(acme_orders)" 1
