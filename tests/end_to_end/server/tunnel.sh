#!/bin/sh
# tunnel.sh - servers reach etcd and their primary by TLS, through the gateway's tunnel
. "${srcdir:-.}/tests/env.sh"

command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
command -v openssl >/dev/null || skip "openssl is not installed (apt-get install openssl)"
command -v haproxy >/dev/null || [ -x /usr/sbin/haproxy ] || skip "HAProxy is not installed (apt-get install haproxy)"
python3 -B "$srcdir/tests/end_to_end/server/tunnel.py"
