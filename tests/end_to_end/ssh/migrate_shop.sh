#!/bin/sh
# migrate_shop.sh - a shop with a domain, a release command, a job and a database grows from one host to three managers, and
# then loses a host. Its client keeps writing, and keeps its settings. No acknowledged order is lost.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme.sh"
. "$srcdir/tests/end_to_end/lib/router.sh"
. "$srcdir/tests/end_to_end/lib/growing_shop.sh"

command -v psql >/dev/null || skip "psql is not installed (apt-get install postgresql-client)"
need_acme
host_count=3 start_host shop.test
rm -r app
start_acme 10.0.0.1
set_records a shop.test "$host"

# write_config FILE TOPOLOGY KEYS
write_config() {
    write_shop_config "$@"
    acme="directory: '$acme_directory', root: '$acme_root', resolver: '$acme_resolver'"
    sed -i "s|^  network: .*|  network: {domain: shop.test, acme: {$acme}}|" "$1"
}
begin_client() {
    shop_sql 'TRUNCATE orders'
    begin_load https://shop.test/ --authority "$acme_trusted" --body SERIAL --written "$PWD/acknowledged" --pause 0.3 --patience 20
}
takes_orders() { curl -sf -m 20 --cacert "$acme_trusted" -d -1 https://shop.test/; }

deploy_database 'host1, host2, host3'
write_shop 1
write_config one.yaml standalone 'hosts: [host1]'
write_config three.yaml swarmed 'hosts: [host1, host2, host3]
  swarm: {manager_nodes: 3, worker_nodes: 0}'
expect 0 memories deploy one.yaml
wait_until 150 takes_orders
meet_database # the role keeps its password throughout

echo "the swarm takes the name, the old host, the certificate and the database"
begin_client
expect 0 memories migrate shop three.yaml
echo "$err"
echo "$err" | lacks "new and empty"
takes_orders
end_orders "a migration"
equal "$(acme_orders)" 1
equal "$(memories run shop -- printenv PGDATABASE)" shop

echo "deleting the old deployment harms neither its host nor the role"
begin_client
expect 0 memories delete shop-previous
end_orders "the old deployment's deletion"
contains "$load" '"failed": 0,'
shop_sql 'TRUNCATE tallies'
await_tally 1

echo "a host is lost"
begin_client
lose_shop_host 2
wait_until 60 takes_orders
end_orders "a lost host"
host_boot 2
