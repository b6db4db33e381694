#!/bin/sh
# uses_ssh.sh - an application on a fourth host gets through the database's firewall only while it has `uses`
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"
. "$srcdir/tests/end_to_end/lib/postgres_data.sh"
. "$srcdir/tests/end_to_end/lib/uses.sh"

hosts_network "$@"
need_postgres_on_machines
hosts_start 4
cd "$test_dir" || exit 1
knock() { on_host 4 "timeout 3 bash -c ': </dev/tcp/$(host_address 1)/5432'"; }

echo '{name: db, topology: postgres, provider: ssh, config: {hosts: [host1, host2, host3]}}' >db.yaml
expect 0 memories deploy db.yaml
started=$(sql_here 'SELECT pg_postmaster_start_time()')
expect 124 knock
write_shop ssh 'hosts: [host4]'
expect 0 memories deploy shop.yaml
wait_until 20 has_visits 1
equal "$(sql_of shop 'SELECT DISTINCT address FROM visits')" "$(host_address 4)"
memories events db | finds 'the firewall lets standalone-'

echo "an update of the database keeps the way open"
expect 0 memories update db db.yaml
knock

echo "it closes with the key, and opens with a rollback"
expect 0 memories update shop --set uses=null
expect 124 knock
expect 0 memories update shop --rollback
knock
expect 0 memories delete shop
expect 124 knock
equal "$(sql_here 'SELECT pg_postmaster_start_time()')" "$started"
