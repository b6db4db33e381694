#!/bin/sh
# pipes_and_locks.sh - no command waits for ever for a silent pipe, or for a lock that a suspended command holds
. "${srcdir:-.}/tests/env.sh"
cd "$test_dir" || exit 1

mkdir app
echo text >app/file
echo '{name: a, topology: standalone, config: {isolation: process, update: {watch_s: 0},
       workload: {directory: app, command: [sleep, "600"]}}}' >a.yaml
expect 0 memories deploy a.yaml
expect 0 memories backup a a.backup

echo "--timeout ends the wait for a pipe that has no writer, or whose writer has stalled"
mkfifo pipe
expect 1 timeout -k 5 30 memories restore a pipe --yes --timeout 1
contains "$err" "no data has arrived from pipe for 1 s"
exec 3<>pipe
head -c 100 a.backup >&3
expect 1 timeout -k 5 30 sh -c 'exec memories deploy --from - --name b --timeout 1 <pipe'
contains "$err" "no data has arrived from standard input for 1 s"
exec 3>&-

echo "a writer may come later than the reader"
cat a.backup >pipe &
expect 0 memories restore a pipe --yes
wait $!

echo "the wait for a lock ends after a minute"
mkdir -m 700 other
exec 3<other 4<"$MEMORIES_STATE_DIR/bundles"
unlock() { exec 3<&- 4<&-; }
at_exit unlock
flock 3
flock 4
timeout -k 5 200 memories list --state-dir other >said 2>&1 3<&- 4<&- &
lister=$!
expect 5 timeout -k 5 200 memories update a a.yaml 3<&- 4<&-
contains "$err" "bundles has been locked by another command for 60 s"
expect 5 wait $lister
contains "$(cat said)" "other has been locked by another command for 60 s"
unlock
expect 0 memories update a a.yaml
