#!/bin/sh
# backup_runtime.sh - the restore test of an application whose runtime is in no backup restores its data, and says so
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
can_isolate || skip "$why_not"
needs_conda_forge

echo shipped >app/page
configure "build: {tools: {uv: latest}}" "keep: [page]" "release: uv --version" "health: {path: /page}" \
    "services: {web: 'uv --version && python3 -m http.server --bind %a \$PORT'}"
expect 0 memories deploy a.yaml --set "backup={every: 1d, to: '$test_dir/vault'}"
agent_clock 60
agent_start
wait_until 120 events_have a "the backup's data was restored on this machine; the application was not started"
agent_stop
equal "$(get /page)" shipped
expect 0 memories delete a

echo "a static site comes from its backup without the tools that have built it"
[ -x /usr/sbin/nginx ] || skip "nginx is not installed"
configure "build: {tools: {uv: latest}, command: 'uv --version >index.html'}" "static: ."
expect 0 memories deploy a.yaml
expect 0 memories backup a a.backup
expect 0 memories delete a
expect 0 memories deploy --from a.backup --set workload.build.mirrors.conda_forge=file:///nonexistent
contains "$(get /)" "uv "
expect 0 memories delete a
