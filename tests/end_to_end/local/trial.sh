#!/bin/sh
# trial.sh - memories doctor --trial on this machine: what it tells first, what it finds, and that nothing is left when it is cut off
. "${srcdir:-.}/tests/env.sh"
command -v python3 >/dev/null || skip "python3 is not here to read JSON"

nothing_left() {
    expect 0 memories list --json
    equal "$out" "[]"
    equal "$(find "$MEMORIES_STATE_DIR/local" -name 'standalone-*' 2>/dev/null || true)" ""
}
cd "$test_dir" || exit 1

# Without a yes nothing is made, not even a file.
expect 1 memories doctor local --trial
contains "$err" "The trial creates the deployment trial-local, one node with: network (1), node (1)."
contains "$err" "The trial costs nothing."
contains "$err" "add --yes"
[ ! -e memories-trial-local.json ] || fail "there is a report of nothing"
expect 2 memories doctor local --yes
expect 2 memories doctor local --trial --yes --set workload.command='[true]'
contains "$err" "a trial deploys one node that runs memories-server"
expect 1 memories doctor local --trial --yes --report "$test_dir/missing/report"
contains "$err" "cannot write the report"
nothing_left

expect 0 memories doctor local --trial --yes --set isolation=process
contains "$out" "deploy: the deployment works, although 2 API responses were dropped on purpose"
contains "$out" "recover: the deployment was recovered without its stored state"
contains "$out" "left: no resource with the deployment's tags remains"
contains "$err" "memories-trial-local.json"
python3 -c 'import json; assert json.load(open("memories-trial-local.json"))["well"]'
nothing_left

# The stages of the full trial.
expect 2 memories doctor local --stage all
expect 2 memories doctor local --trial --stage servers
contains "$err" "name server, swarm, cluster, private, application, postgres, or all"
if command -v haproxy >/dev/null; then
    expect 0 memories doctor local --trial --yes --stage server --stage private --set isolation=process
    contains "$err" "The trial costs nothing."
    contains "$out" "update: none of "
    contains "$out" "kept: a search through the server's client address finds the note"
    contains "$out" "backup: the backup has "
    contains "$out" "Stage private: not tried"
    nothing_left
else
    skip_part "haproxy is not installed"
fi

# Of a provider that says nothing about trials the costs are not known, and what it can't do is no failure.
expect 1 memories doctor fake --trial
contains "$err" "The cost is unknown"
expect 1 memories doctor fake --trial --stage server --stage postgres
contains "$err" "the provider fake does not offer this stage"
contains "$err" "trial-fake-server has"
contains "$err" "The cost is unknown"

# Asked to stop, it removes what it made, also when it had come to its end just before.
memories doctor local --trial --yes --events --set isolation=process >found 2>events &
trial=$!
wait_until 60 grep -q "stopping the node" events
kill -TERM $trial || true
code=0
wait $trial || code=$?
case $code in 0 | 143) ;; *) fail "it ended with $code: $(cat found events)" ;; esac
nothing_left

# Killed, it leaves something under a name that is known beforehand.
expect 137 env MEMORIES_CRASH_AT=20 "$builddir/tests/end_to_end/memories-crash" doctor local --trial --yes --set isolation=process
expect 1 memories doctor local --trial --yes
contains "$err" "memories delete trial-local"
expect 0 memories delete trial-local
nothing_left
