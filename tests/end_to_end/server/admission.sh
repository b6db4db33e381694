#!/bin/sh
# admission.sh - what the server and its gateway refuse
. "${srcdir:-.}/tests/env.sh"
command -v haproxy >/dev/null || skip "haproxy is not installed"
python3 -B "$srcdir/tests/end_to_end/server/admission.py"
