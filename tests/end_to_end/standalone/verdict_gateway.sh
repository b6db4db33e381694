#!/bin/sh
# A change that gives up waiting for a gateway's check does not report `running`.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/verdict.sh"
command -v haproxy >/dev/null || skip "haproxy is not installed"
cd "$test_dir" || exit

cat >one.yaml <<END
topology: standalone
provider: local
name: one
config:
  isolation: process
  network: {load_balancer: {hold_s: 2, ports: [{port: 8080, check: /ready}]}}
  workload: {command: [python3, -m, http.server, --bind, "%a", "8080"], ports: [8080]}
END
expect 0 memories deploy one.yaml
contains "$err" "no backend for port 8080 passes its health check"
contains "$out" "Status: degraded"

expect 0 memories exec one -- touch ready
expect 0 memories wait one --timeout 100
all_report one running
