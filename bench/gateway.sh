#!/bin/sh
# gateway.sh - what a request costs a node's gateway: beside a bare HAProxy, nginx and Caddy, which reuse their connections
#
#     cd build && ../bench/gateway.sh [SECONDS OF EACH RUN [peers | sites]]
#
# It prints requests a second, and the processor time of the proxy for each request, by TLS and with a log. `sites`
# compares a site with a port, and with one among many. It needs the packages caddy, nginx and nghttp2-client.
# The first haproxy in PATH counts, for the gateway too.
srcdir=${srcdir:-$(dirname "$0")/..}
may_fail=yes
. "$srcdir/tests/env.sh"
PATH=$PATH:/usr/sbin:/sbin
for program in caddy h2load haproxy nginx openssl; do command -v $program >/dev/null || skip "$program is not installed"; done
TMPDIR=$test_dir python3 -B "$srcdir/bench/gateway.py" "$MEMORIES_GATEWAY_PROGRAM" "${1:-5}" ${2:+"$2"}
