#!/bin/sh
# lost_files.sh - the loss of an application's files is told, whatever it writes afterwards, and costs no backup
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/agent_backups.sh"

status_of() { memories status one --json | jq -r "$1"; }
lose_files() {
    find "$data" -mindepth 1 -delete
    echo "$1" >"$data/colour"
}
newest() { find "$vault" -name "one.$id.$(printf %06d "$1").*.backup"; }
colour_in() { tail -n +3 "$1" | tar -xOf - ./colour; }

echo "files get a lineage, which is in the backup's header and not among its data"
deploy_one 'exec sleep infinity' 'keep: 1, prove_every: false'
lineage=$(status_of .data.files.lineage)
equal "$(cat "$data/.memories-lineage")" "$lineage"
expect 0 memories backup one "$test_dir/by hand.backup"
on_day 0
await_backup 1
good=$(newest 1)
equal "$(sed -n 2p "$good" | jq -r .data.files.lineage)" "$lineage"
equal "$(tail -n +3 "$good" | tar -tf - | paste -sd ' ')" "./ ./colour"

echo "a disk that was away has lost nothing"
agent_stop
mv "$data/.memories-lineage" "$test_dir"
equal "$(status_of .status)" degraded
mv "$test_dir/.memories-lineage" "$data"
equal "$(status_of .status)" running
events_have one "data found"

echo "a loss is named, with the way back; backups of what came after it replace and push out nothing"
lose_files red
on_day 1
await_event "data is lost (files), node1 has "
way_back=$(status_of .message | sed 's/.*`memories restore \([^`]*\)`.*/\1/')
equal "$(eval "printf '%s\n' $way_back")" "$id
$good"
memories list | finds degraded
await_backup 2
on_day 2
wait_until 30 has_numbers "1 3"
contains "$(newest 3)" .after-loss-1.backup
expect 1 memories backup one "$test_dir/by hand.backup"
contains "$err" "has lost data, so its backup does not overwrite the existing backup"
equal "$(colour_in "$test_dir/by hand.backup")" green
expect 0 memories start one
contains "$out" degraded
contains "$err" "data is lost (files)"

echo "a restore ends it"
expect 0 memories restore one "$good"
equal "$(cat "$data/colour") $(status_of .status)" "green running"
different "$(status_of .data.files.lineage)" "$lineage" "restored data have the former lineage"
equal "$(status_of .data.files.backup.file)" "$good"
wait_until 30 events_say_over one "data is lost"
on_day 3
wait_until 30 has_numbers 4

echo "so does a person's word, but the last backup of the lost data stays"
agent_stop
lose_files grey
expect 0 memories backup one "$test_dir/late.backup"
expect 0 memories restore one "$test_dir/late.backup"
contains "$err" "this backup was created after data was lost, and does not contain the lost data"
equal "$(status_of .losses)" 1
lose_files blue
expect 0 memories heal one
equal "$(status_of .status)" degraded
expect 0 memories heal one --allow-data-loss
equal "$(cat "$data/colour") $(status_of .status)" "blue running"
on_day 4
await_backup 5
on_day 5
wait_until 30 has_numbers "4 6"
equal "$(colour_in "$(newest 4)")" green

echo "so does the last one before a far smaller one, since files may go while their lineage stays"
head -c 100000 /dev/urandom >"$data/orders"
on_day 6
wait_until 30 has_numbers "4 7"
rm "$data/orders"
on_day 7
await_event "less than half the size of the previous backup, which is kept"
on_day 8
wait_until 30 has_numbers "4 7 9"
agent_stop

echo "the way back from a lost disk works as it is printed"
expect 0 memories stop one
rm -r "$data"
equal "$(status_of .data.files.lost)" true
commands=$(status_of .data.files.message | sed 's/; or continue.*//' | grep -o '`[^`]*`' | tr -d '`')
contains "$commands" "memories heal $id --node node1 --allow-data-loss"
expect 1 memories start one
eval "$commands" </dev/null
equal "$(cat "$data/colour") $(status_of .status)" "blue running"

echo "looks that come at once agree on one lineage"
echo "{topology: standalone, config: {isolation: process, workload: {command: [sleep, infinity]}}}" >"$test_dir/two.yaml"
expect 0 memories deploy "$test_dir/two.yaml" --name two
data=$MEMORIES_STATE_DIR/local/$(id_of two)/nodes/node1/data
echo green >"$data/colour"
seq 8 | xargs -P 8 -I {} memories status two >/dev/null
equal "$(memories status two --json | jq -r .data.files.lineage)" "$(cat "$data/.memories-lineage")"
