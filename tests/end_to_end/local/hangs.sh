#!/bin/sh
# hangs.sh - each part of a deployment is halted in turn: the status names it, and it is restarted
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
for program in haproxy python3; do
    command -v $program >/dev/null || skip "$program is not installed"
done
cd "$test_dir" || exit 1

# deploy NAME KEYS
deploy() {
    echo "{topology: standalone, provider: local, config: {isolation: process, update: {watch_s: 0}, $2}}" >"$1.yaml"
    expect 0 memories deploy "$1.yaml" --name "$1"
    id=$(id_in "$out")
}
supervisor() { cut -d ' ' -f 1 "$MEMORIES_STATE_DIR/local/$id/$1/lock"; }
program() { pgrep -P "$(supervisor nodes/node1)" -f -- "$1"; }
is() { memories status "$id" | finds "Status: $1"; }
# is_healed TEXT PID…
is_healed() {
    text=$1
    shift
    kill -STOP "$@"
    expect 0 memories status "$id"
    contains "$out" "Status: degraded"
    contains "$out" "$text"
    memories list | finds degraded
    expect 0 memories heal "$id"
    contains "$err" "restarting the unhealthy nodes"
    is running || fail "it does not run after: $text"
}

deploy notes 'network: {load_balancer: true}'

echo "an HAProxy that is halted is replaced by the program that has started it"
has_other_child() { pgrep -P "$1" | finds -vx "$2"; }
for parent in "$(program --ingress)" "$(program '--role standalone')"; do
    child=$(pgrep -P "$parent")
    kill -STOP "$child"
    wait_until 30 has_other_child "$parent" "$child"
    wait_until 30 is running
done

echo "the balancer"
master() { pgrep -P "$(supervisor balancer)"; }
is_healed "the load balancer is unresponsive: the HAProxy process was suspended by a signal" "$(pgrep -P "$(master)")"
is_healed "the load balancer is unresponsive: the HAProxy process was suspended by a signal" \
    "$(master)" "$(pgrep -P "$(master)")"
is_healed "the load balancer is unresponsive: the supervisor process does not respond" "$(supervisor balancer)"

echo "the programs of a node"
is_healed "memories-gateway on node1 is suspended by a signal" "$(program --ingress)"
is_healed "receiver on node1 is suspended by a signal" "$(program 'receiver.py serve')"
expect 0 memories delete notes

echo "a workload without a health check"
deploy plain 'workload: {command: [sh, -c, "sleep 1000; :"]}'
is_healed "workload on node1 is suspended by a signal" "$(pgrep -P "$(program 'sleep 1000')")"
is_healed "node1 does not report the state of its programs" "$(supervisor nodes/node1)"
expect 0 memories delete plain

echo "a launcher is not its program"
mkdir app
# shellcheck disable=SC2016 # for the script
printf '#!/bin/sh\ntouch "$1/migrating"\nuntil [ -e "$1/go" ]; do sleep 0.1; done\n' >app/migrate
printf '#!/bin/sh\nexec sleep 1000\n' >app/serve
chmod +x app/migrate app/serve
echo '{topology: standalone, provider: local, config: {isolation: process,
    workload: {directory: app, command: ["%p/serve"], release: ["%p/migrate", "%d"]}}}' >late.yaml
memories deploy late.yaml --name late >/dev/null 2>&1 &
find_data() { data=$(find "$MEMORIES_STATE_DIR" -name migrating -printf %h) && [ -n "$data" ]; }
wait_until 60 find_data
memories status late | lacks "Last start"
expect 0 memories status late --json
touch "$data/go"
wait $!
contains "$out" "workload on node1 has not started: it waits for the program's files"
contains "$out" '"healthy":false'
id=late
is running || fail "it does not run after its release"
expect 0 memories delete late
