#!/bin/sh
# swarmed_words.sh - a swarm's service that keeps ending fails its deployment, and its last words are told and kept
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/machine.sh"
. "$srcdir/tests/end_to_end/swarm.sh"
need_swarm

cat >"$test_dir/swarm.yaml" <<'CONFIG'
topology: swarmed
provider: local
config:
  swarm: {manager_nodes: 1, min_nodes: 1, worker_nodes: 1}
  services:
    - {name: web, image: memories-server, replicas: 1, command: [/memories-server, --no-such-option]}
CONFIG
# While the deployment waits, status tells the same.
status_tells() {
    case $(memories status words 2>&1) in
    *"non-zero exit (2)"*"Last failure of web: 2"*"Last lines of web:"*no-such-option*) ;;
    *) return 1 ;;
    esac
}
wait_until 60 status_tells &
watcher=$!
expect 1 memories deploy "$test_dir/swarm.yaml" --name words
wait $watcher || fail "status has not told why web does not run"
contains "$err" "web: 0 of 1 tasks of service web run: "
contains "$err" "its last lines:"
contains "$err" "no-such-option"
case $err in *level=*) fail "the engine's lines are told too: $err" ;; esac
kept=$(printf '%s\n' "$err" | sed -n 's/.*its logs are kept in //p')
equal "$(stat -c %a "$kept")" 600
contains "$(head -n 2 "$kept")" "==> web.1 <=="
expect 4 memories show words
