#!/bin/sh
# uses_ssh.sh - an application on a fourth host gets through the database's firewall only while it has `uses`
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/postgres_data.sh"
. "$srcdir/tests/end_to_end/lib/uses.sh"

hosts_network "$@"
need_postgres_on_machines
hosts_start 4
cd "$test_dir" || exit 1
knock() { on_host 4 "timeout 3 bash -c ': </dev/tcp/$(host_address 1)/5432'"; }

echo '{name: db, topology: postgres, provider: ssh, config: {hosts: [host1, host2, host3],
    network: {operators: [10.0.0.1/32]}}}' >db.yaml
expect 0 memories deploy db.yaml
started=$(sql_here 'SELECT pg_postmaster_start_time()')
expect 124 knock
write_shop ssh 'hosts: [host4]'
expect 0 memories deploy shop.yaml
wait_until 20 has_visits 1
equal "$(sql_of shop 'SELECT DISTINCT address FROM visits')" "$(host_address 4)"
memories events db | finds 'the firewall allows access from standalone-'

echo "an update of the database keeps the way open"
expect 0 memories update db db.yaml
knock

echo "it closes with the key, and opens with a rollback"
expect 0 memories update shop --set uses=null
expect 124 knock
expect 0 memories update shop --rollback
knock
equal "$(sql_here 'SELECT pg_postmaster_start_time()')" "$started"

echo "a colleague has the application's record, and a private db"
db=$(id_of db)
export MEMORIES_STATE="$test_dir/team" MEMORIES_STATE_PASSPHRASE="the team's passphrase"
expect 0 memories state init "$MEMORIES_STATE"
expect 0 memories state push shop
mv "$MEMORIES_STATE_DIR" former-state
echo '{name: db, topology: standalone, config: {workload: {command: [sleep, infinity]}}}' >namesake.yaml
expect 0 memories deploy namesake.yaml --set isolation=process
expect 0 memories update shop
contains "$err" "another deployment, which is not shared"
contains "$err" "memories state push $db"
expect 0 memories delete db

echo "the agent puts the application back on the record of a recovered database"
cp -a "former-state/secrets/$db" "$MEMORIES_STATE_DIR/secrets"
expect 0 memories recover "$db" db.yaml
expect 0 memories update db db.yaml
expect 124 knock
memories status shop 2>&1 | finds "has no recorded firewall rule"
agent_clock 10
agent_start
wait_until 90 events_say_over shop "has no recorded firewall rule"
agent_stop
knock

echo "a new authority names the application, which an update mends"
expect 0 memories rotate db --ca
contains "$err" "shop uses this deployment, which has a new certificate authority"
expect 0 memories update shop
equal "$(sql_of shop 'SELECT user')" app
expect 0 memories delete shop
expect 124 knock
