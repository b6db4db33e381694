#!/bin/sh
# root.sh - on this machine, root runs nothing that a service or its build has written
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/root.sh"

[ "$(id -u)" = 0 ] || skip "only root can give services accounts"
can_isolate || skip "nodes can't have namespaces here: $why_not"
[ -x /usr/bin/python3 ] || skip "python3 is not installed for all users"
cd "$test_dir"
root_configure local 'isolation: process'
root_takes_nothing
expect 0 memories delete shop --yes

echo "a variable's name need not be one of the shell's"
equal "$(memories exec plain --service workload -- printenv discovery.type)" single
expect 0 memories delete plain --yes

echo "PostgreSQL's script does not stay root where a service has laid a link to a directory of root's"
mkdir -p node/postgres/data
ln -s / node/postgres/run
chown -hR daemon node
expect 1 env -C node PYTHONPATH="$srcdir/node" python3 -Bm postgresql.steps '{"port": 5432}' identify
contains "$err" "postgres/run is not a directory of PostgreSQL's account"
