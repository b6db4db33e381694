#!/bin/sh
# backup_times.sh - the agent's backups are kept by age, listed, and chosen by a time
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
cloud_alone
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/agent_backups.sh"
export TZ=UTC0

echo "retention by age"
deploy_one 'exec sleep infinity' 'keep: {daily: 2}, passphrase: sesame, prove_isolation: process, prove_every: 1d'
for keep in '{}' '{dayly: 1}' '{daily: 0}' 6m 0; do
    expect 3 memories update one --set "backup.keep=$keep"
done
for number in 1 2 3; do
    echo "colour $number" >"$data/colour"
    on_day $((2 * number))
    wait_until 60 state_is .backup.proven_number "$number"
done
await_event "tested $(file_of 3)"
equal "$(numbers)" "2 3"
agent_stop
expect 0 memories update one --set backup.keep=14d

echo "the list has its own backups, with their restore tests"
echo text >"$vault/notes"
expect 0 memories backup one "$vault/by hand"
stranger=$vault/two.standalone-local-1.000001.20200101T000000Z.after-loss-1.backup
cp "$(file_of 2)" "$stranger"
equal "$(memories backups one --json | jq -c '[.backups[] | [.number, has("tested_at")]]')" '[[null,false],[2,true],[3,true]]'
memories backups "$vault" | finds '^2020-01-01 00:00:00 UTC +0000 .* KiB  after loss  two\.'
expect 1 memories restore one "$vault"
contains "$err" "several deployments"
expect 4 memories backups nobody

echo "--at takes the newest that is not later, with the deployment's passphrase"
mv "$(file_of 2)" "$vault/one.$id.000002.20250101T100000Z.backup"
mv "$(file_of 3)" "$vault/one.$id.000003.20250102T100000Z.backup"
expect 2 memories restore one --at "2025-01-01 09:59:59"
contains "$err" "the oldest is from 2025-01-01T10:00:00Z"
expect 0 memories restore one --at "2025-01-02 09:59:59.9"
contains "$err" "the backup $(file_of 2) is used"
equal "$(cat "$data/colour")" "colour 2"

echo "a folder gives its newest, also at a URL"
rm "$stranger"
cp -r "$vault" "$test_dir/copy"
expect 4 memories restore one "file://$test_dir/nothing"
contains "$err" 'there is no backup "nothing"'
for address in "$test_dir/copy" "file://$test_dir/copy" "file://$test_dir/copy/"; do
    echo red >"$data/colour"
    echo sesame | memories restore one "$address" --passphrase-file -
    equal "$(cat "$data/colour")" "colour 3"
done
echo sesame | memories deploy --from "$vault" --at "2025-01-01 10:00" --name two --set backup=null \
    --passphrase-file - --secret "archive-keys=$vault/notes"
equal "$(cat "$MEMORIES_STATE_DIR/local/$(id_of two)/nodes/node1/data/colour")" "colour 2"
contains "$(memories backups two)" "No backups"
expect 4 memories restore two --at 1h
