#!/bin/sh
# shop_booted.sh - a shop with a release command, a job and a database on three managers without workers is updated, loses
# its builder, and is healed. No acknowledged order is lost.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"
. "$srcdir/tests/end_to_end/lib/growing_shop.sh"

command -v psql >/dev/null || skip "psql is not installed (apt-get install postgresql-client)"
hosts_network "$@"
hosts_start 4
cd "$test_dir"

deploy_database "host1, host2, host3"
write_shop 1
write_shop_config swarm.yaml swarmed 'hosts: [host1, host2, host3, host4]
  swarm: {manager_nodes: 3, worker_nodes: 0}'
expect 0 memories deploy swarm.yaml
shop_serves 1 1 2 3
meet_database

echo "an update migrates once, and loses no request"
begin_orders 2
update_shop 2 swarm.yaml
shop_serves 2 1 2 3
end_orders "an update"
contains "$load" '"failed": 0,'
releases_were "1 2"
await_tally 2

echo "the builder's host is lost, and a spare takes its place"
begin_orders 2
lose_shop_host 1
shop_serves 2 2 3
heal_shop manager-1
shop_serves 2 2 3 4
end_orders "a lost host"
releases_were "1 2"
host_boot 1 # it has a node of the database to delete
