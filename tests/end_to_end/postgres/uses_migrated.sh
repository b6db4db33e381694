#!/bin/sh
# uses_migrated.sh - passwords are rotated beside the deployment that a migration has retired, which can still come back
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/uses.sh"
need_swarm

chmod 755 "$test_dir"
cd "$test_dir" || exit 1
mkdir app
echo 'import signal; signal.pause()' >app/wait.py
keys='uses: [db], update: {watch_s: 0}, workload: {directory: app, command: python3 wait.py, stop_timeout_ms: 1000}'
echo '{name: db, topology: postgres}' >db.yaml
echo "{name: shop, topology: standalone, config: {$keys}}" >one.yaml
echo "{name: shop, topology: swarmed, config: {$keys, swarm: {manager_nodes: 1, worker_nodes: 0}}}" >swarm.yaml

# The account that the application has now reads its table.
has_orders() {
    role=$(memories run shop -- printenv PGUSER) password=$(memories run shop -- printenv PGPASSWORD)
    variables=$(memories env db)
    equal "$(eval "$variables"; PGPASSWORD=$password psql -XAtw -U "$role" shop -c 'TABLE orders')" 1
}

expect 0 memories deploy db.yaml
expect 0 memories deploy one.yaml
sql_of shop 'CREATE TABLE orders AS SELECT 1'

expect 1 memories migrate shop swarm.yaml --set uses=null
contains "$err" "the use of db, whose data stays in that deployment"
expect 0 memories migrate shop swarm.yaml --set 'uses=[{name: db, database: shpo}]' --dry-run
contains "$out" "Leaves Behind: the database shop of db, since the application would get shpo"
expect 0 memories backup shop shop.backup
expect 1 memories deploy swarm.yaml --from shop.backup --name other
contains "$err" "write uses: [{name: db, database: shop}]"

expect 0 memories migrate shop swarm.yaml
has_orders
previous=$password

expect 0 memories rotate db --passwords
has_orders
different "$password" "$previous" "the password was not rotated"

expect 0 memories migrate shop --undo
has_orders
