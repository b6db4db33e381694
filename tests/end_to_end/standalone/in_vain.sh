#!/bin/sh
# in_vain.sh - a deploy does not wait for a program that will never answer, and does wait for a slow one
. "${srcdir:-.}/tests/env.sh"
command -v python3 >/dev/null || skip "python3 is not installed"
cd "$test_dir" || exit 1

# begin NAME WORKLOAD - these deployments mostly wait, so they do it side by side
begin() {
    echo "{topology: standalone, provider: local, config: {isolation: process, workload: $2}}" >"$1.yaml"
    { memories deploy "$1.yaml" --name "$1" --timeout 300 >"$1.out" 2>&1 && echo 0 || echo $?; } >"$1.code" &
}
# ended NAME CODE TEXT
ended() {
    contains "$(cat "$1.out")" "$3"
    equal "$(cat "$1.code")" "$2"
}
serve='python3 -m http.server --bind'

begin loopback "{services: {web: '$serve 127.0.0.1 \$PORT'}}"
begin elsewhere "{command: [python3, -m, http.server, --bind, '%a', '8128'], ports: [8127], health: {path: /}}"
begin unchecked "{command: [python3, -m, http.server, --bind, 127.0.0.1, '18132'], ports: [18132]}"
begin late "{services: {web: 'sleep 11; echo no database; exit 1'}}"
# Meanwhile it has a port of the configuration open, and a helper that ends again and again.
begin slow "{services: {web: '$serve %a 8130 & sleep 35; exec $serve %a \$PORT', tick: 'sleep 11'}, ports: [8129, 8130]}"
wait

ended loopback 1 "memories: web on node1 listens on 127.0.0.1:"
ended loopback 1 "make the service listen on 0.0.0.0 or on %a"
ended elsewhere 1 ":8128, but not on port 8127"
ended elsewhere 1 "memories: workload on node1 listens on "
ended unchecked 0 "workload on node1 listens on 127.0.0.1:18132 only"
ended late 1 "memories: web on node1 keeps exiting (exit 1, started "
ended late 1 "  no database"
ended slow 0 "Status: running"
