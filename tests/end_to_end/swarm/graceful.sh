#!/bin/sh
# graceful.sh - a task that needs longer than Docker's 10 s after its stop signal finishes: at an update, a restart of its
# node, the removal of its node, and a stop. The swarm begins and ends without workers, and keeps its notes.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
need_swarm
command -v tini >/dev/null || skip "tini is not installed (apt-get install tini)"
cd "$test_dir"

# The worker needs another service in order to finish, as it would need its database.
mkdir app
cat >app/journal.py <<'END'
import socket, sys
server = socket.create_server(("", 7000))
while True:
    with server.accept()[0] as client, open(sys.argv[1], "ab") as journal:
        journal.write(client.recv(100))
END
cat >app/worker.py <<'END'
import os, signal, socket, time
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
signal.sigwait([signal.SIGUSR1])
time.sleep(13)
socket.create_connection(("journal", 7000)).sendall(os.environ["MEMORIES_NODE_NAME"].encode() + b"\n")
END
cat >swarm.yaml <<'END'
topology: swarmed
provider: local
name: shop
config:
  swarm: {manager_nodes: 1, worker_nodes: 0}
  server: {replicas: 1}
  update: {watch_s: 0}
  workload:
    directory: ./app
    services:
      journal: python3 journal.py %d/journal
      worker: {command: python3 worker.py, stop_signal: SIGUSR1, stop_timeout_ms: 30000}
END
expect 0 memories deploy swarm.yaml
id=$(id_in "$out")
journal=$(find "$MEMORIES_STATE_DIR/local/$id" -path '*/volumes/memories-workload/_data')/journal
install -m 666 /dev/null "$journal"
notes_work hail

nodes_of() { pick "' '.join(sorted(t['node'] for s in d if s['name'] == '$1' for t in s['tasks']))" "$(services)"; }
# finished_on NODES - the workers that have finished since the last call
finished_on() {
    equal "$(sort "$journal" | xargs)" "$1"
    : >"$journal"
}

echo "an update"
expect 0 memories update shop --set workload.services.worker.environment.VERSION=2
wait_until 30 test -s "$journal"
finished_on manager-1

echo "the notes stay on the manager when a worker joins"
expect 0 memories scale shop --worker-nodes 1
equal "$(nodes_of memories-db) $(nodes_of memories-worker)" "manager-1 worker-1"
expect 0 memories update shop --set workload.services.worker.replicas=2
equal "$(nodes_of worker)" "manager-1 worker-1"

echo "a restart of a node"
expect 0 memories restart shop --node worker-1
finished_on worker-1

echo "the removal of a node"
expect 0 memories update shop --set workload.services.worker.replicas=3
equal "$(nodes_of worker)" "manager-1 manager-1 worker-1"
expect 0 memories scale shop --worker-nodes 0
finished_on worker-1

echo "a stop"
expect 0 memories stop shop
finished_on "manager-1 manager-1 manager-1"
expect 0 memories start shop
equal "$(nodes_of worker)" "manager-1 manager-1 manager-1"

echo "a backup has the manager's notes"
expect 0 memories backup shop shop.backup
notes_work sleet
expect 0 memories restore shop shop.backup --yes
replicas_answer /v1/memories/hail 200
replicas_answer /v1/memories/sleet 404
