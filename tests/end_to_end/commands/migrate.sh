#!/bin/sh
# migrate.sh - a Memories Server becomes a consensus and goes back, under clients that keep writing and keep their settings
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/migration.sh"
. "$srcdir/tests/end_to_end/lib/full_disk.sh"
command -v etcd >/dev/null || skip "etcd is not installed"

description=$(realpath "$srcdir/plugins/topologies/consensus/consensus.json")
cd "$test_dir" || exit 1
echo "{name: notes, topology: standalone, config: {$server}}" >one.yaml
echo "{name: notes, topology: consensus, config: {$server}}" >three.yaml
echo '{name: app, topology: standalone, config: {uses: [notes], update: {watch_s: 0}, workload: {command: [sleep, infinity]}}}' >app.yaml
expect 0 memories deploy one.yaml
expect 0 memories deploy app.yaml
fill_spaces

app_reaches_notes() {
    # shellcheck disable=SC2016 # for the node's shell
    memories run app -- sh -c 'curl -ksSf -m 20 -H "Authorization: Bearer $MEMORIES_SERVER_TOKEN" "$MEMORIES_SERVER_URL/v1/memories/hail"'
    memories status app 2>&1 | lacks 'in `uses`'
}

echo "a dry run and a refusal change nothing"
expect 3 memories update notes three.yaml
contains "$err" "memories migrate"
expect 0 memories migrate notes three.yaml --dry-run --json
equal "$(echo "$out" | jq -c '[.expected_pause_s > 0, .keeps_address, .previous_name, .users, .losses]')" \
    '[true,true,"notes-previous",["app"],[]]'
expect 3 memories migrate notes one.yaml
contains "$err" "already has the topology standalone"
expect 0 env MEMORIES_STATE_PASSPHRASE='what only the team knows' memories state init "$test_dir/team"
expect 1 memories migrate notes three.yaml --dry-run
contains "$err" "while this machine creates new deployments in a shared state"
contains "$err" "memories state leave"
expect 0 memories state leave --yes
expect 3 memories migrate notes three.yaml --set server=null
contains "$err" "can't be transferred to this configuration"
expect 1 memories migrate notes three.yaml --set server.gateway.tokens=null
contains "$err" ann
expect 0 memories migrate notes three.yaml --dry-run --set 'server.gateway.tokens=[{name: ann, right: write, space: ann}, {name: bob}]'
contains "$out" "bob keeps its value, but will grant the access right read in the space default \
instead of the access right write in the space bob"
echo "$out" | lacks "ann keeps"
memories exec notes -- touch export.jsonl
expect 0 memories migrate notes three.yaml --dry-run
contains "$out" "Leaves Behind: the other files in the server's data directory (1)"
expect 1 memories migrate notes three.yaml
contains "$err" "nothing was changed"
expect 0 memories update notes --set protect=true
expect 1 memories migrate notes three.yaml --allow-data-loss
contains "$err" "which prevents --allow-data-loss"
memories exec notes -- rm export.jsonl
expect 1 memories migrate notes three.yaml --dry-run
contains "$err" "prevents a migration whose new configuration omits the key"
expect 0 memories migrate notes three.yaml --dry-run --set protect=true
expect 0 memories update notes --set protect=false
expect 1 memories migrate notes --undo
contains "$err" "has no migration to undo"
deployments_are "app standalone running" "notes standalone running"

echo "a failure during the pause leaves the old one serving"
begin_notes
expect 1 memories migrate notes three.yaml --fault provider-local:create:2:denied
contains "$err" "writes are paused from now on"
contains "$err" "the migration was rolled back"
spaces_are_served
end_notes "a migration that fails"
deployments_are "app standalone running" "notes standalone running"

echo "the consensus answers at the same address, to the same tokens, under the same authority"
begin_notes
expect 0 memories migrate notes three.yaml
contains "$err" "writes will pause for about"
contains "$out" "Endpoint: $MEMORIES_SERVER_URL"
echo "$err" | finds "writes paused for"
spaces_are_served
end_notes "a migration"
deployments_are "app standalone running" "notes consensus running" "notes-previous standalone stopped"
app_reaches_notes
expect 0 memories plan app app.yaml
contains "$out$err" "MEMORIES_SERVER_URL points to a single node"

echo "a start from a snapshot is no sign of damage"
grep -rh "backend from snapshot" "$MEMORIES_STATE_DIR"/local/*/nodes/*/log >recovered
jq -r '.signs_of_damage.etcd[]' "$description" >signs
lacks -F -f signs recovered

echo "nothing starts the old one beside it"
for verb in start heal restart resume 'update --set update.watch_s=1'; do
    # shellcheck disable=SC2086 # words
    expect 1 memories $verb notes-previous
    contains "$err" "must stay stopped"
done
expect 0 memories backup notes-previous previous.backup

echo "its protection can still be changed"
expect 0 memories update notes-previous --set protect=true
expect 1 memories delete notes-previous
contains "$err" "--set protect=false"
expect 0 memories update notes-previous --set protect=false
deployments_are "app standalone running" "notes consensus running" "notes-previous standalone stopped"

echo "there is no way back to a node that is lost"
node=$MEMORIES_STATE_DIR/local/$(memories show notes-previous --json | jq -r .deployment_id)/nodes/node1
mv "$node" lost-node
expect 1 memories migrate notes --undo --allow-data-loss
contains "$err" "is lost, so the migration can't be undone; nothing was changed"
spaces_are_served
mv lost-node "$node"

echo "going back saves later writes, up to the last one, in a backup"
remember later 'Written to the cluster'
expect 1 memories migrate notes --undo
contains "$err" "lacks the writes"
expect 0 memories update notes --set protect=true
expect 1 memories migrate notes --undo --allow-data-loss
contains "$err" "which prevents --allow-data-loss"
expect 0 memories update notes --set protect=false
expect 0 memories stop notes
expect 1 memories migrate notes --undo --allow-data-loss
contains "$err" "is stopped, so its writes can't be saved"
expect 0 memories start notes
LOAD_PAUSE_S=0.02 begin_notes
expect 0 memories migrate notes --undo --allow-data-loss
end_load "going back"
saved=$MEMORIES_STATE_DIR/undone/$(memories show notes-next --json | jq -r .deployment_id).backup
contains "$err" "memories deploy --from $saved"
deployments_are "app standalone running" "notes standalone running" "notes-next consensus stopped"
spaces_are_served
equal "$(call GET /v1/memories/later)" 404
app_reaches_notes
expect 1 memories start notes-next
expect 1 memories backup notes-next next.backup
contains "$err" "memories deploy --from $saved"
expect 0 memories deploy --from "$saved" --name saved
equal "$(call GET "/v1/memories?space=$space&f=jsonl")" 200
jq -r .text answer | sort >returned # what the old one has taken since
sort written | comm -23 - returned >clustered
mv clustered written
(
    connect saved
    each_note_is_there_once
    equal "$(call GET /v1/memories/later)" 200
    remember again 'Written to the copy'
)
expect 0 memories delete saved

echo "notes beyond etcd's quota are found while the old one serves"
for round in 1 2 3 4 5 6 7 8 9; do equal "$(import_notes ${round}000)" 200; done
for option in --dry-run --allow-data-loss; do
    expect 1 memories migrate notes three.yaml --set consensus.quota_mib=8 $option
    contains "$err" "whose quota is 8 MiB"
    echo "$err" | lacks "writes \(are \)\?pause"
done
deployments_are "app standalone running" "notes standalone running" "notes-next consensus stopped"

echo "a second migration works, and outlives both others"
expect 0 memories migrate notes three.yaml --set consensus.min_nodes=1 --set consensus.quota_mib=64
contains "$err" "converting a copy of the notes"
echo "$err" | finds "writes.* pause"

echo "if the new deployment can't be stopped, nothing suggests deleting the old one"
remember latest 'Written before an undo that fails'
expect 1 memories migrate notes --undo --allow-data-loss --fault provider-local:power:1:denied
contains "$err" "the rollback of the migration is not finished"
echo "$err" | lacks "memories delete"

echo "if the old deployment can't start, the new one can serve again"
expect 1 memories migrate notes --undo --allow-data-loss --fault standalone:converge:1:failed
previous=$(memories show notes --json | jq -r .deployment_id)
current=$(memories show notes-next-2 --json | jq -r .deployment_id)
contains "$err" "the rollback of the migration is not finished"
contains "$err" "$MEMORIES_STATE_DIR/undone/$current.backup"
contains "$err" "memories delete $previous"
expect 1 memories start "$current"
contains "$err" "the rollback of the migration of $current is not finished"
expect 0 memories update "$previous" --set protect=true
expect 0 memories update "$previous" --set protect=false
expect 0 memories delete "$previous" notes-next
expect 4 memories migrate "$current" --undo --allow-data-loss
contains "$err" "memories resume $current"

echo "if that start fails too, the new deployment can be repaired"
for _ in 1 2; do
    expect 1 memories resume "$current" --fault consensus:converge:1:failed
    echo "$err" | lacks -e "--undo"
done
expect 0 memories heal "$current"
expect 0 memories resume "$current"
deployments_are "app standalone running" "notes consensus running"
equal "$(call GET /v1/memories/latest)" 200
remember returned 'Written after the return to the cluster'
spaces_are_served
app_reaches_notes
expect 4 memories migrate notes --undo --allow-data-loss
contains "$err" "memories deploy --from FILE"
expect 0 memories restart notes
spaces_are_served
