#!/bin/sh
# damage.sh - damaged pages on the primary, a standby whose log the primary has removed, and one that has lost its own
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"
cd "$test_dir" || exit 1
chmod a+x .
mkdir -m 755 tools
PATH=$test_dir/tools:$PATH

# shellcheck disable=SC2016 # for the node
as_superuser() { memories exec db --node "$1" -- sh -c 'cd postgres/run && psql -XAtq -h /proc/self/cwd -U postgres -c "$0"' "$2"; }
data_of() { echo "$(postgres_output db "$1" data_directory)/postgres/data"; }
says() { memories status db | finds -F "$1"; }
is_whole() {
    wait_until 60 postgres_is_settled db
    for node in node1 node2 node3; do equal "$(as_superuser $node 'SELECT count(n) FROM orders')" 5000; done
}

echo '{topology: postgres, provider: local, config: {postgres: {parameters: {wal_keep_size: 16MB, max_slot_wal_keep_size: 48MB}}}}' >db.yaml
expect 0 memories deploy db.yaml --name db
primary=$(postgres_node db primary)
as_superuser "$primary" 'CREATE TABLE orders AS SELECT n, md5(n::text) FROM generate_series(1, 5000) n'
as_superuser "$primary" 'VACUUM FREEZE orders'
as_superuser "$primary" CHECKPOINT
is_whole

echo "a primary that can't be copied keeps the sound copies from being removed"
file=$(data_of "$primary")/unreadable
install -m 0 /dev/null "$file"
expect 1 memories heal db --node "$(postgres_node db standby)"
contains "$err" "no standby can copy the data of $primary: "
contains "$err" "Permission denied"
rm -f "$file"

echo "a damaged page that nobody has read keeps the sound copies from being removed"
file=$(data_of "$primary")/$(as_superuser "$primary" "SELECT pg_relation_filepath('orders')")
printf XXXXXXXX | dd of="$file" bs=1 seek=20000 conv=notrunc status=none
standby=$(postgres_node db standby)
touch "$(data_of "$standby")/../witness"
expect 1 memories heal db --node "$standby"
contains "$err" "$primary has damaged pages"
[ -e "$(data_of "$standby")/../witness" ] || fail "the standby was replaced"
says "on $primary has damaged pages (checksum failures)"
expect 0 memories backup db db.backup
contains "$err" "the primary, $primary, has damaged pages"
equal "$(tail -n +3 db.backup | gzip -d | matching -cE '^[0-9]+	[0-9a-f]{32}$')" 5000
expect 0 memories heal db
is_whole

echo "a standby that has missed too much, and has no space for a second copy"
primary=$(postgres_node db primary) standby=$(postgres_node db standby)
postgres_kill_node db "$standby"
# Its launcher asks du for the size of its data.
printf '#!/bin/sh\nprintf 1000000000000000\n' | install /dev/stdin tools/du
for _ in 1 2 3 4 5; do
    as_superuser "$primary" "SELECT pg_logical_emit_message(false, 'x', 'x'), pg_switch_wal()" >/dev/null
    as_superuser "$primary" CHECKPOINT
done
expect 1 memories start db --timeout 300
contains "$err" "memories: $standby: the standby can't catch up: the primary has removed the write-ahead log"
contains "$err" "memories heal"
says "gives the node a new copy"
last=$(printf 'node%s\n' 1 2 3 | matching -vx -e "$primary" -e "$standby")
expect 1 memories heal db --node "$last"
contains "$err" "$last has an intact copy of the data, and fewer than two other intact copies would remain"
expect 0 memories heal db
case $err in *"restarting the unhealthy nodes"*) fail "it was restarted in vain: $err" ;; esac
is_whole

echo "a standby without its own log"
standby=$(postgres_node db standby)
postgres_kill_node db "$standby"
find "$(data_of "$standby")/pg_wal" -name '0*' -delete
rm -f "$(data_of "$standby")/backup_label"
expect 0 memories heal db --timeout 300
is_whole

echo "one that starts without its control file"
standby=$(postgres_node db standby)
postgres_kill_node db "$standby"
rm "$(data_of "$standby")/global/pg_control"
expect 1 memories start db --timeout 300
contains "$err" "memories: $standby: PostgreSQL can't start: its control file"
expect 1 memories restart db --node "$(postgres_node db sync-standby)" --timeout 300
contains "$err" "$standby is not healthy: PostgreSQL can't start: its control file"
expect 0 memories heal db --timeout 300
# Only now: with space, a standby copies the data by itself as soon as the primary has removed its last segment.
rm tools/du
is_whole

echo "--verify reads every page"
file=$(data_of "$standby")/$(as_superuser "$standby" "SELECT pg_relation_filepath('orders')")
printf XXXXXXXX | dd of="$file" bs=1 seek=20000 conv=notrunc status=none
says "Status: running"
memories status db --verify | finds -F "on $standby has damaged pages"

echo "a clone of a damaged primary is not waited for"
primary=$(postgres_node db primary)
file=$(data_of "$primary")/$(as_superuser "$primary" "SELECT pg_relation_filepath('orders')")
printf XXXXXXXX | dd of="$file" bs=1 seek=20000 conv=notrunc status=none
postgres_kill_node db "$standby"
rm -r "$(data_of "$standby")"
expect 1 memories start db --timeout 300
contains "$err" "memories: $primary has damaged pages"
expect 0 memories action db switchover
expect 0 memories heal db
is_whole
