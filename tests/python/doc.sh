#!/bin/sh
# doc.sh - the programs in docs/sdk/python.md run as they stand
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/python/env.sh"
command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
command -v etcdctl >/dev/null || skip "etcdctl is not installed (apt-get install etcd-client)"

awk -v at="$test_dir/program" '/^```python$/ { file = at (++count) ".py"; next } /^```$/ { file = "" } file { print >file }' \
    "$srcdir/docs/sdk/python.md"
[ -e "$test_dir/program3.py" ] || fail "docs/sdk/python.md has fewer than three programs"
for program in "$test_dir"/program*.py; do
    expect 0 env -C "$test_dir" python3 "$program"
    equal "$err" ""
done
equal "$(memories list --json)" '[]'
