#!/bin/sh
# linearizable.sh - three servers on three members of etcd stay linearizable through faults
. "${srcdir:-.}/tests/env.sh"

command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
python3 -B "$srcdir/tests/end_to_end/server/linearizable.py"
