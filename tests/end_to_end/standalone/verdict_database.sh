#!/bin/sh
# A deployment whose database accepts no writes is not "running", although its programs run.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
. "$srcdir/tests/end_to_end/lib/verdict.sh"
[ "$(id -u)" = 0 ] || skip "not root"
command -v pg_ctlcluster >/dev/null || skip "postgresql is not installed"
cloud_alone
cd "$test_dir" || exit
chmod 755 .

disk=$MEMORIES_STATE_DIR/local
mkdir -p app "$disk"
mount -t tmpfs -o size=200m,nr_inodes=20000,mode=755 small "$disk"
give_disk_back() { rm -f "$disk/filler" "$disk/rest" && delete_deployments && umount -l "$disk"; }
at_exit give_disk_back
echo hello >app/index.html
cat >shop.yaml <<END
topology: standalone
provider: local
name: shop
config:
  workload: {directory: app, database: postgresql, services: {worker: sleep infinity}}
END
sql() { memories exec shop --service memories-database -- psql -XAtq -U app -c "$1" </dev/null; }

echo "a write succeeds as soon as start reports running"
expect 0 memories deploy shop.yaml
expect 0 memories stop shop
equal "$(memories start shop --json | jq -r .status)" running
expect 0 sql 'CREATE TABLE orders (n int)'
equal "$(state_of shop database)" ok

echo "a nearly full disk makes it read-only, which is not the member's fault"
fallocate -l $(($(df -B1 --output=avail "$disk" | tail -n 1) - 4000000)) "$disk/filler"
wait_until 20 has_state shop database degraded
expect 1 sql 'INSERT INTO orders VALUES (1)'
all_report shop degraded
expect 1 memories status shop --exit-code --json
equal "$(echo "$out" | jq -c '[.members[0].healthy, any(.health_conditions[]; .needs_operator)]')" '[true,true]'

echo "a full disk is a fault of its own"
fallocate -l "$(df -B1 --output=avail "$disk" | tail -n 1 | tr -d ' ')" "$disk/rest"
contains "$(state_of shop disk)" degraded
rm "$disk/filler" "$disk/rest"
wait_until 20 memories status shop --exit-code
expect 0 sql 'INSERT INTO orders VALUES (1)'

echo "a setting of the role makes it read-only"
expect 0 sql 'ALTER ROLE app SET default_transaction_read_only = on'
equal "$(state_of shop database)" degraded
expect 1 memories update shop --set 'workload.release="exit 1"'
contains "$err" "last working configuration, but is degraded"
expect 0 sql 'BEGIN READ WRITE; ALTER ROLE app RESET ALL; COMMIT'

echo "the application may not connect"
as_superuser() { memories exec shop --service memories-database -- psql -XAtq -U postgres -d app -c "$1" </dev/null; }
expect 0 as_superuser 'ALTER ROLE app NOLOGIN'
equal "$(state_of shop database)" degraded
expect 0 as_superuser 'ALTER ROLE app LOGIN CONNECTION LIMIT 1'

echo "its own pool has all connections"
{ sql 'SELECT pg_sleep(60)' 2>/dev/null || :; } &
is_connected() { as_superuser "SELECT wait_event FROM pg_stat_activity" | finds PgSleep; }
wait_until 20 is_connected
equal "$(state_of shop database)" warning
expect 0 as_superuser "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app'"

echo "no inode is left"
mount -o "remount,nr_inodes=$(df --output=iused "$disk" | tail -n 1 | tr -d ' ')" "$disk"
without_inodes=$(memories list)
mount -o remount,nr_inodes=20000 "$disk"
contains "$without_inodes" degraded

echo "the record of a rotation that was killed while it shipped"
python3 - "$MEMORIES_STATE_DIR"/*.db <<'END'
import sqlite3, sys
sqlite3.connect(sys.argv[1]).executescript(
    "UPDATE deployments SET status = 'rotating', membership = json_remove(membership, '$.shipped')")
END
equal "$(state_of shop service)" unknown
expect 0 memories resume shop

echo "its socket is gone"
# shellcheck disable=SC2016 # for the node's shell
expect 0 memories exec shop --service memories-database -- sh -c 'rm "$PGHOST/.s.PGSQL.5432"'
expect 1 memories status shop --exit-code
contains "$out" "the database does not"
