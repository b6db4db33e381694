#!/bin/sh
# gateway_transfers.sh - slow, truncated and refused transfers: a gateway alone, with the real HAProxy
. "${srcdir:-.}/tests/env.sh"
PATH=$PATH:/usr/sbin:/sbin
for program in curl haproxy openssl; do command -v $program >/dev/null || skip "$program is not installed"; done
python3 -B "$srcdir/tests/end_to_end/balancer/gateway_transfers.py" "$@"
