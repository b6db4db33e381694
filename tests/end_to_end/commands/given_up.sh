#!/bin/sh
# given_up.sh - no command waits for a program that is halted or has ended for good, and the hint mends it
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
cloud_alone "$@"
cd "$test_dir" || exit 1

mkdir app
echo 1 >app/version
echo "{topology: standalone, provider: local, config: {isolation: process, update: {watch_s: 0}, workload: {directory: app,
    command: [python3, -m, http.server, --bind, '%a', --directory, '%d', '8131'], restart: never, ports: [8131], health: {path: /}}}}" >site.yaml
expect 0 memories deploy site.yaml --name site
workload() { pgrep -f "http.server .* --directory $MEMORIES_STATE_DIR"; }

echo "halted"
kill -STOP "$(workload)"
expect 1 memories start site --timeout 300
contains "$err" "memories: workload on node1 is suspended by a signal"
expect 1 memories resume site --timeout 300
contains "$err" "restart the node with: memories heal "
expect 0 memories heal site

echo "ended for good"
kill -KILL "$(workload)"
expect 1 memories start site --timeout 300
contains "$err" "memories: workload on node1 has exited and will not be restarted"
contains "$err" "restart the node with: memories restart "
expect 0 memories restart site --node node1

echo "a halted receiver"
kill -STOP "$(pgrep -f "$MEMORIES_STATE_DIR.*receiver.py serve")"
echo 2 >app/version
expect 1 memories update site site.yaml --timeout 300 --no-rollback
contains "$err" "memories: memories-receiver on node1 is suspended by a signal"
expect 0 memories restart site --node node1

echo "one that keeps ending because a stranger has its port"
expect 0 memories update site --set workload.restart=always
expect 0 memories stop site
python3 -c 'import signal, socket; held = socket.create_server(("", 8131)); open("held", "w"); signal.pause()' &
holder=$!
end_holder() { kill "$holder"; }
at_exit end_holder
wait_until 20 test -e held
expect 1 memories start site --timeout 300
contains "$err" "memories: workload on node1 keeps exiting, and another program on that host is using its port 8131"
expect 0 memories delete site
