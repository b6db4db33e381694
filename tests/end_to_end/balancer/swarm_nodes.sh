#!/bin/sh
# swarm_nodes.sh - a swarm grows and shrinks, and its Memories Server is updated, under load; then a node dies
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/load_swarm.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/load_notes.sh"
need_swarm
build_shop_image

deploy_shop_and_server
nothing_lost_by "scale out" memories scale swarm --worker-nodes 2
nothing_lost_by "update of the server" memories update swarm --set 'server={replicas: 2, gateway: {tokens: [{name: ann}]}}'

# The new node has the fewest tasks, so it gets the next one.
runs_on() { holds "'$2' in [t['node'] for s in d if s['name'] == '$1' for t in s['tasks']]" services; }
runs_on memories-gateway worker-2 || fail "the new node has no gateway"
runs_on memories-api worker-2 || fail "the new node has no task to give up"
nothing_lost_by "scale in" memories scale swarm --worker-nodes 1

echo "after a node's death the failures end"
is_out() { memories status swarm | finds "^worker-1  *unhealthy"; }
begin_load "http://$address/"
kill -9 "$(supervisor_pid worker-1)"
wait_until 30 is_out
wait_until 60 holds '[t["node"] for s in d if s["name"] == "shop" for t in s["tasks"]] == ["manager-1"]' services
end_load "swarm, a node dies"
under_load "the node comes back" "http://$address/" expect 0 memories start swarm
