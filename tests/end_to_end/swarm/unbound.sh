#!/bin/sh
# unbound.sh - a service with a volume that may move to another node, and volumes that no backup includes
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
need_swarm
cd "$test_dir" || exit 1

cat >swarm.yaml <<END
topology: swarmed
provider: local
config:
  swarm: {manager_nodes: 1, worker_nodes: 1}
  healing: false
  update: {watch_s: 0}
  services: [{name: db, image: memories-server, volumes: [{name: rows, path: /rows}]}]
END
client() { (eval "$(memories env one)" && exec docker "$@"); }
status_has() { memories status one | finds -F "$1"; }

echo "the defaults 1.2 refuse it"
expect 3 memories plan swarm.yaml --set 'defaults="1.2"'
contains "$err" "bind the service with placement"
expect 3 memories plan swarm.yaml --set 'defaults="1.2"' --set 'services[0].placement.constraints=[node.labels.a==b]'
expect 0 memories plan swarm.yaml --set 'defaults="1.2"' --set 'services[0].placement.node=worker-1'

echo "earlier defaults report a move"
expect 0 memories deploy swarm.yaml --name one
first=$(client service ps db --filter desired-state=running --format '{{.Node}}')
expect 0 memories status one
contains "$out" "Not Backed Up: volume rows ($first): service db is not bound"
echo "$out" | lacks "has moved"
client node update --availability drain "$first"
wait_until 60 status_has "service db has moved to another node, and runs without the data in its volume rows on $first"
client node update --availability active "$first"

echo "also while the previous node is down; the agent reports it, and no backup saves the empty volume"
client node update --availability drain manager-1
wait_until 60 status_has "volume rows on manager-1"
client node update --availability active manager-1
id=$(id_of one)
kill -9 "$(supervisor_pid worker-1)"
wait_until 120 status_has "volume rows on worker-1"
expect 0 memories start "$id"
contains "$err" "service db has moved"
agent_start
wait_until 60 events_have one "service db has moved"
agent_stop
expect 1 memories backup one one.backup
contains "$err" "may run on 2 nodes"

echo "a backup names the volume that is left behind"
expect 0 memories update one --set "services[0].placement.node=$first" --allow-data-loss
expect 0 memories backup one one.backup
contains "$err" "the backup omits volume rows ("
echo "$out$err" | lacks "rows ($first)"
expect 0 memories delete one

echo "scaling down is no move, but the move of one of several replicas is"
expect 0 memories deploy swarm.yaml --name one --set swarm.worker_nodes=2 --set 'services[0].replicas=3'
equal "$(client service ps db --format '{{.Node}}' | sort -u | wc -l)" 3
expect 0 memories update one --set 'services[0].replicas=2'
expect 0 memories status one
echo "$out$err" | lacks "has moved"
first=$(client service ps db --filter desired-state=running --format '{{.Node}}' | sed -n 1p)
client node update --availability drain "$first"
wait_until 60 status_has "volume rows on $first"
expect 0 memories delete one
