#!/bin/sh
# uses_swarm.sh - a container reaches the database by what `uses` has given it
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
echo "{name: shop, topology: swarmed, config: {uses: [db], swarm: {manager_nodes: 1, worker_nodes: 1},
       services: [{name: web, image: shop, image_archive: shop.tar, command: [/shop, 0.0.0.0, '8080', uses-$$]}]}}" >shop.yaml
expect 0 memories deploy db.yaml
expect 0 memories deploy shop.yaml

# The image has no psql, so this machine's takes the container's network, variable and file.
task=$(pgrep -o -f "^/shop .* uses-$$")
url=$(tr '\0' '\n' <"/proc/$task/environ" | sed -n "s,/run/uses/db.crt,/proc/$task/root&,; s/^DATABASE_URL=//p")
equal "$(nsenter --target "$task" --net psql "$url" -XAtc 'SELECT user, pg_is_in_recovery()')" 'app|f'
