#!/bin/sh
# uses_swarm.sh - a container reaches the primary by the one host that `uses` has given it
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/load_swarm.sh"
. "$srcdir/tests/end_to_end/lib/uses.sh"
[ "$(id -u)" -eq 0 ] || skip "not root"
need_swarm
build_shop_image

echo '{name: db, topology: postgres}' >db.yaml
echo "{name: shop, topology: swarmed, config: {uses: [db], update: {watch_s: 1}, swarm: {manager_nodes: 1, worker_nodes: 1},
       services: [{name: web, image: shop, image_archive: shop.tar, command: [/shop, 0.0.0.0, '8080', uses-$$]}]}}" >shop.yaml
expect 0 memories deploy db.yaml
expect 0 memories deploy shop.yaml

# sql_in_task STATEMENT - the image has no psql, so this machine's takes the container's network, DNS, variable and file.
# It checks the host's name too, as node-postgres does.
sql_in_task() {
    task=$(pgrep -n -f "^/shop .* uses-$$")
    url=$(tr '\0' '\n' <"/proc/$task/environ" | sed -n "s,/run/uses/db.crt,/proc/$task/root&,; s/^DATABASE_URL=//p")
    contains "$url" @memories-route:5432/
    cat "/proc/$task/root/etc/resolv.conf" >resolv.conf
    nsenter --target "$task" --net unshare --mount sh -c 'mount --bind resolv.conf /etc/resolv.conf && exec "$@"' sh \
        psql "$url&sslmode=verify-full" -XAtqc "$1"
}
visit() { sql_in_task 'INSERT INTO visits SELECT inet_server_addr() RETURNING server'; }

sql_in_task 'CREATE TABLE visits (server inet)'
first=$(visit)

echo "a switchover"
expect 0 memories action db switchover
different "$(visit)" "$first" "the route leads to the former primary"

echo "the route learns of a new node, and the application's task stays"
before=$task
expect 0 memories update db --set postgres.nodes=4

echo "until then the cluster prefers the nodes that the route has, and a primary elsewhere is an outage"
leader() { memories status db --json | jq -r .leader; }
is_reported() { memories status shop | finds "$1"; }
expect 0 memories restart db
different "$(leader)" node4 "the restart has left the application without a primary"
expect 0 memories action db switchover to=node4
is_reported '^Status: degraded'
is_reported 'has its primary at a new address; run: memories update'
wait_until 30 is_reported 'memories-route on .* can.t reach the database.s primary'

expect 0 memories update shop
contains "$out" "Status: running"
visit
equal "$task" "$before"
equal "$(sql_in_task 'SELECT count(DISTINCT server) FROM visits')" 3
memories status shop 2>&1 | lacks 'in `uses`'

echo "a route that hangs is a fault"
id=$(memories status shop --json | jq -r .deployment_id)
secrets=$MEMORIES_STATE_DIR/secrets/$id
route=$(services | jq -c '.[] | select(.name == "memories-route") | .tasks[0]')
host=$(echo "$route" | jq -r .node)
container=$(echo "$route" | jq -r .container)
engine "$host" "/containers/$container/pause" -X POST --fail
memories status shop >paused.txt
engine "$host" "/containers/$container/unpause" -X POST --fail
finds '^Status: degraded' <paused.txt
finds "memories-route on $host does not respond" <paused.txt
wait_until 60 is_running

echo "the route goes with the key"
memories services shop | finds memories-route
expect 0 memories update shop --set uses=null
memories services shop | lacks memories-route
