#!/bin/sh
# healing.sh - the agent starts, restarts and replaces nodes of `local`, and tells what it leaves to a person
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/healing.sh"

command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
for program in curl haproxy python3; do
    command -v $program >/dev/null || skip "$program is not installed"
done

is_over() { ! kill -0 "$1" 2>/dev/null || grep -qs '^State:.Z' "/proc/$1/status"; }

# Each of these takes a deployment's id and a node.
switch_off() {
    process=$(supervisor "$@")
    kill "$process"
    wait_until 30 is_over "$process"
}
lose() {
    switch_off "$@"
    rm -rf "$(directory "$@")"
}

# deploy NAME TOPOLOGY KEYS - sets $id
deploy() {
    echo "{topology: $2, provider: local, config: {isolation: process, $3}}" >"$test_dir/$1.yaml"
    expect 0 memories deploy --json --name "$1" "$test_dir/$1.yaml"
    id=$(id_of "$1")
}

agent_clock 120

# ---- Nodes that are alone ----

# When it finds a file `hang`, it answers no more.
cat >"$test_dir/served.yaml" <<'END'
topology: standalone
provider: local
config:
  isolation: process
  network: {load_balancer: true}
  workload:
    ports: [8000]
    health: {path: /}
    command: [sh, -c, 'exec python3 -S -c "$SERVER" %a %d/hang']
    environment:
      SERVER: |
        import http.server, os, sys, time
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                if os.path.exists(sys.argv[2]):
                    os.remove(sys.argv[2])
                    time.sleep(86400)
                self.send_response(200)
                self.end_headers()
        http.server.HTTPServer((sys.argv[1], 8000), Handler).serve_forever()
END
expect 0 memories deploy --name served "$test_dir/served.yaml"
served=$(id_of served)

# It notes each of its starts, and ends at once while there is a file `crash`.
workload='command: [sh, -c, "echo >>%d/starts; test -e %d/crash || exec sleep infinity; exit 3"]'
starts() { wc -l <"$(directory "$1" node1)/data/starts"; }
deploy halted standalone "workload: {$workload}"
halted=$id
deploy unwanted standalone "workload: {$workload}, healing: false"
unwanted=$id
deploy crashing standalone "workload: {$workload}"
crashing=$id
deploy ended standalone "workload: {$workload, restart: never}"
ended=$id
deploy lost standalone "workload: {$workload}"
lost=$id

halt_node "$halted" node1
halt_node "$unwanted" node1
touch "$(directory "$crashing" node1)/data/crash"
for one in "$crashing" "$ended"; do kill -KILL "$(pgrep -P "$(supervisor "$one" node1)")"; done
lose "$lost" node1
agent_start

await_remark halted "restarting node1, which has been halted for"
await_healed halted
equal "$(starts "$halted")" 2

await_remark lost "does not heal node1, which has been lost for"
await_remark lost "replace the node with: memories heal $lost --node node1"
await_remark ended "a program has exited and is not configured to restart"
await_remark crashing "restarting node1, which has been crashing for"

# It goes on where it was: no second restart, and nothing is told twice.
await_done "$crashing" restarting
agent_kill
agent_start
await_remark crashing "in spite of a restart: the repairs that the agent is allowed to make have not helped; look for the cause with: memories logs"
equal "$(count_commands crashing restart) $(count_commands crashing heal)" "1 0"
equal "$(count_commands lost heal) $(count_events lost "does not heal")" "0 1"
equal "$(starts "$ended") $(starts "$unwanted")" "1 1"

# The command that it has named works.
expect 0 memories heal "$lost" --node node1
await_no_history "$lost"
for one in halted unwanted crashing ended lost; do expect 0 memories delete $one; done

touch "$(directory "$served" node1)/data/hang"
await_remark served "restarting node1, which has been unhealthy for"
await_healed served
kill -KILL "$(cut -d' ' -f1 "$MEMORIES_STATE_DIR/local/$served/balancer/lock")"
await_remark served "starting balancer, which has been off for"
await_done "$served" "starting balancer"
wait_until 30 status_has "Status: running" 1 served
kill -STOP "$(pgrep -P "$(pgrep -P "$(cut -d' ' -f1 "$MEMORIES_STATE_DIR/local/$served/balancer/lock")")")"
await_remark served "restarting balancer, which has not responded for"
await_done "$served" "restarting balancer"
wait_until 30 status_has "Status: running" 1 served
expect 0 memories delete served

# ---- A cluster ----

deploy three consensus "consensus: {min_nodes: 3}"
write_key three

switch_off "$id" node1
await_remark three "starting node1, which has been off for"
await_healed three

# Without a majority it repairs what it can see, and only then replaces a member.
agent_stop
before=$(member_id three node3)
lose "$id" node3
halt_node "$id" node2
agent_start
await_remark three "restarting node2, which has been halted for"
await_remark three "replacing node3, which has been lost for"
await_done "$id" replacing
await_healthy 3 three
different "$(member_id three node3)" "$before" "node3 is the same member as before"
equal "$(count_commands three heal)" 1
wait_until 30 has_key three

agent_stop
lose "$id" node2
lose "$id" node3
agent_start
await_remark three "no majority of the cluster members is working"
equal "$(count_commands three heal)" 1
agent_stop
