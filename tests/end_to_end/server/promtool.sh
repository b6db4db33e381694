#!/bin/sh
# promtool.sh - Prometheus's own checker accepts /metrics
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/server/clients/find.sh"
need_gateway
need_promtool
command -v curl >/dev/null || skip "curl is not installed"
python3 "$srcdir/tests/end_to_end/server/promtool.py"
