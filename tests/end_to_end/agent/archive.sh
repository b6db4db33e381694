#!/bin/sh
# archive.sh - the agent tests an archive's restore, and tells when it lags, but heals nothing for that
# shellcheck disable=SC2086 # $secrets are words
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
cloud_alone
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/agent_backups.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
cd "$test_dir"
await() { wait_until 120 events_have one "$1"; }

echo "an archive alone needs no agent"
cat >one.yaml <<END
topology: standalone
name: one
config:
  isolation: process
  workload: {command: [sh, -c, "test ! -e $test_dir/poison && exec sleep infinity"], backup: {before: ["true"]}}
  backup: {archive: {to: $test_dir/archive, every: 2s}, prove_isolation: process}
END
expect 0 memories deploy one.yaml $secrets
id=$(id_of one)
{ echo "$err"; memories status one; } | lacks "no agent"
memories status one | finds "^Archive: $test_dir/archive; the last .*s would be lost now"
contains "$(memories backups one)" "Restore Test Passed: none"

echo "a restore test that fails is an incident, until one passes"
touch poison
on_day 0
await "failed while testing the restore of $test_dir/archive"
rm poison
on_day 1 --listen 8642
await "tested $test_dir/archive: "
wait_until 30 events_say_over one "testing the restore"
contains "$(memories backups one)" "Restore Test Passed: 2"
token=$(memories agent --link | sed 's/.*[#=]//')
equal "$(curl -sSf --noproxy '*' -H "Authorization: Bearer $token" http://127.0.0.1:8642/metrics | matching -c '^memories_archive_')" 2

echo "the listed times can be restored"
first=$(TZ=IST-5:30 memories backups archive | sed -n 's/^Restorable: \(.*\) to .*/\1/p')
expect 0 memories deploy --from archive --at "$first" --name copy --set backup=null $secrets
expect 0 memories delete copy

echo "an archive that lags is an incident of its own, and no backup waits for it"
expect 0 memories update one --set backup.every=1d --set "backup.to=$vault" --set backup.prove_every=false
await_backup 1
is_told() { rm -rf archive/catalog && events_have one "the archive no longer exists"; }
wait_until 60 is_told
on_day 3
await_backup 2
equal "$(state .backup.unwell_ms)" null
memories events one | lacks 'restarting\|replacing\|deployment has been unhealthy'
expect 0 memories backups one
contains "$err" "memories: warning: "
contains "$out" "one.$id.000002."
