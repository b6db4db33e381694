#!/bin/sh
# migrate_crash.sh - `migrate` is killed at commits of its store, under clients that keep writing; `resume` or the agent finishes it
#
# Each round ends with --undo, which is killed too. The points are those of core/store/store.h.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/migration.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/crashes.sh"
command -v etcd >/dev/null || skip "etcd is not installed"

cd "$test_dir" || exit 1
echo "{name: notes, topology: standalone, config: {$server}}" >one.yaml
echo "{name: notes, topology: consensus, config: {$server, consensus: {min_nodes: 1}}}" >cluster.yaml
expect 0 memories deploy one.yaml
fill_spaces

phase() { phase_of notes migration; }
topology() { memories show notes --json | jq -r .topology; }

# kill_in PHASE ARGUMENT…: at the first point at which both records have it
kill_in() {
    wanted=$1 point=0
    shift
    until [ "$(phase)" = "$wanted" ] && memories show notes-next >/dev/null 2>&1; do
        point=$((point + 2))
        [ "$wanted" != prepare ] || expect 0 memories resume notes
        killed_at $point "$@"
        equal "$code" 137
    done
}

echo "--allow-data-loss does not cover files that were written after the command had named its losses"
kill_in prepare migrate notes cluster.yaml --allow-data-loss
memories exec notes -- touch export.jsonl
expect 1 memories resume notes
contains "$err" "deployment would lack the other files in the server's data directory (1)"
deployments_are "notes standalone running"
memories exec notes -- rm export.jsonl

# kill_in_pause COMMAND… - kills it when the old deployment has stopped; its watchdog goes on
kill_in_pause() {
    rm -f progress
    mkfifo progress
    "$@" 2>progress &
    grep -q "reading the data" progress
    kill -KILL $! || :
    wait $! || :
}

echo "a rollback by the watchdog is reported"
kill_in prepare migrate notes cluster.yaml
memories exec notes -- touch export.jsonl
expect 1 "$MEMORIES_LIBEXEC_DIR/memories-watchdog" "$(id_of notes)" 0 finish "$MEMORIES_STATE_DIR" ""
expect 0 memories status notes
contains "$out" "an interrupted migration was rolled back"
expect 1 memories resume notes
contains "$err" "the interrupted migration was rolled back"
contains "$err" "deployment would lack the other files"
expect 0 memories resume notes
memories exec notes -- rm export.jsonl

echo "the watchdog updates the users"
echo '{name: app, topology: standalone, config: {uses: [notes], update: {watch_s: 0}, workload: {command: [sleep, infinity]}}}' >app.yaml
expect 0 memories deploy app.yaml
kill_in_pause memories migrate notes cluster.yaml
is_done() { [ "$(phase)" = "done" ]; }
wait_until 120 is_done
equal "$(memories status app --json | jq -r '.uses[0].deployment_id')" "$(id_of notes)"

echo "a user that has not followed is advised to"
point=0
until [ "$(memories show app --json | jq -r .status)" = interrupted ]; do
    point=$((point + 1))
    killed_at $point stop app
    equal "$code" 137
done
expect 0 memories migrate notes --undo --allow-data-loss
expect 0 memories status app
contains "$out" "has been replaced by a migration; run: memories update $(id_of app)"
expect 0 memories delete app
expect 0 memories delete notes-next

echo "the agent finishes a rollback that was killed"
kill_in prepare migrate notes cluster.yaml
kill_in abort migrate notes --undo
agent_clock 100
agent_start
is_rolled_back() { [ "$(phase)" != abort ]; }
wait_until 60 is_rolled_back
deployments_are "notes standalone running"

echo "a migration beside the agent, which backs up the old deployment and then the new one"
backups="backup={every: 10m, to: $test_dir/backups, prove_every: false}"
is_backed_up() { find backups -name "notes.$(id_of notes).*.backup" | finds .; }
mkdir backups
expect 0 memories update notes --set "$backups"
wait_until 60 is_backed_up
begin_notes
expect 0 memories migrate notes cluster.yaml --set "$backups"
wait_until 60 is_backed_up
end_notes "a migration beside the agent"
deployments_are "notes consensus running" "notes-previous standalone stopped"
expect 0 memories migrate notes --undo --allow-data-loss
expect 0 memories delete notes-next
expect 0 memories update notes --set backup=null # the agent's end would interrupt a backup
agent_stop
lacks "^[^ ]* warning: standalone" "$agent_log"

step=10
if is_exhaustive; then step=1; fi
point=6 phases=
while :; do
    begin_notes
    killed_at $point migrate notes cluster.yaml
    has_ended=$((code == 0)) found=$(phase)
    echo "point $point: ${found:-nothing on record}"
    phases="$phases $found"
    case $found in prepare | copy | start)
        expect 1 memories start notes
        contains "$err" "is not finished"
        ;;
    esac

    expect 0 memories resume notes
    if [ "$(topology)" = standalone ]; then # the new deployment was not on record yet
        case $found in copy | start | finish) fail "resume has gone back from the phase $found" ;; esac
        expect 0 memories migrate notes cluster.yaml
    fi
    spaces_are_served
    end_notes "point $point"
    deployments_are "notes consensus running" "notes-previous standalone stopped"
    [ $has_ended = 0 ] || break

    killed_at $((point / 2 + 2)) migrate notes --undo --allow-data-loss
    echo "undo: $(phase)"
    expect 0 memories resume notes
    [ "$(topology)" = standalone ] || expect 0 memories migrate notes --undo --allow-data-loss
    deployments_are "notes standalone running" "notes-next consensus stopped"
    spaces_are_served
    expect 0 memories delete notes-next
    case $phases in
    *finish*) point=$((point + step)) ;;
    *done) point=$((point - 2)) ;; # the step has passed over that short phase
    *) point=$((point + step)) ;;
    esac
done
for wanted in copy start finish; do contains "$phases" $wanted; done

echo "a failure is not rolled back to an old deployment that is lost, because the new one has the last copy"
expect 0 memories migrate notes --undo --allow-data-loss
expect 0 memories delete notes-next
old=$(id_of notes)
node=$MEMORIES_STATE_DIR/local/$old/nodes/node1
old_is_off() { [ "$(memories show "$old" --json | jq -r '.resources[] | select(.node) | .state')" = stopped ]; }
kill_after_copy() {
    kill_in prepare migrate notes cluster.yaml
    point=0
    until [ "$(phase)" = start ] && old_is_off; do
        point=$((point + 1))
        killed_at $point resume "$old"
        equal "$code" 137
    done
}
named_copy() { echo "$err" | grep -o "$MEMORIES_STATE_DIR/restores/[^ ,;]*" | sed -n 1p; }

kill_after_copy
kill_in abort migrate notes --undo
mv "$node" lost-node
for command in "resume $old" "migrate $old --undo"; do
    # shellcheck disable=SC2086 # words
    expect 1 memories $command
    contains "$err" "is lost, so the migration can't be undone"
    [ -s "$(named_copy)" ] || fail "the last copy is deleted, or not named"
done
copy=$(named_copy)
for command in "resume notes-next" "migrate notes-next --undo"; do
    # shellcheck disable=SC2086 # words
    expect 1 memories $command
    contains "$err" "memories resume $old"
done
[ -s "$copy" ] || fail "the last copy is deleted"
mv lost-node "$node"
expect 0 memories resume "$old"
deployments_are "notes standalone running"

echo "a new node that is lost after it has got the data is not replaced by an empty one"
kill_after_copy
kill_until "has_phase notes restoring check" resume "$old"
lose_node notes node1
for _ in "in the phase start" "in the phase finish"; do
    expect 1 memories resume notes
    contains "$err" "has disappeared"
    contains "$err" "--undo --allow-data-loss"
done
expect 0 memories migrate notes --undo --allow-data-loss
spaces_are_served
expect 0 memories delete notes-next

echo "without the old node, a failure is not rolled back"
kill_after_copy
rm -r "$node"
expect 1 memories migrate notes --undo
contains "$err" "finish the migration with: memories resume"
expect 1 memories resume notes --fault provider-local:create:1:denied
contains "$err" "the migration is not rolled back, because the old deployment is lost or can't be reached"
contains "$err" "memories delete $old"
cp "$(named_copy)" last.backup
expect 0 memories resume notes
spaces_are_served

echo "the file that the error has named can be deployed"
expect 0 memories deploy --from last.backup --name saved
connect saved
spaces_are_served
