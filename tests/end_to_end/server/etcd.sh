#!/bin/sh
# etcd.sh - servers that keep their notes in etcd: its keys, limits, compactions and restores
. "${srcdir:-.}/tests/env.sh"

command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
command -v etcdctl >/dev/null || skip "etcdctl is not installed (apt-get install etcd-client)"
python3 -B "$srcdir/tests/end_to_end/server/etcd.py"
