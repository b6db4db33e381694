#!/bin/sh
# migrate_notes.sh - a Memories Server with a domain and several spaces grows into a consensus on its own host and two more,
# goes back, and grows again. Its clients keep writing, and keep their settings.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme.sh"
. "$srcdir/tests/end_to_end/lib/router.sh"
. "$srcdir/tests/end_to_end/lib/migration.sh"

need_acme
host_count=3 start_host notes.test
start_acme 10.0.0.1
set_records a notes.test "$host"
network="network: {domain: notes.test, acme: {directory: '$acme_directory', root: '$acme_root', resolver: '$acme_resolver'}}"
echo "{name: notes, topology: standalone, provider: ssh, config: {hosts: [host1], $server, $network}}" >one.yaml
echo "{name: notes, topology: consensus, provider: ssh, config: {hosts: [host1, host2, host3], $server, $network}}" >three.yaml

expect 0 memories deploy one.yaml
wait_until 150 curl -s -m 30 -o /dev/null --cacert "$acme_trusted" https://notes.test
authority=$acme_trusted fill_spaces
equal "$MEMORIES_SERVER_URL" https://notes.test

echo "the old host's ports and name are handed over, with the certificate"
begin_notes
expect 0 memories migrate notes three.yaml
echo "$err"
contains "$err" "creating the new deployment alongside the old deployment"
contains "$err" "create the DNS record: notes.test A $(host_address 2)"
echo "$err" | lacks "remove the DNS record"
spaces_are_served
end_notes "a migration"
deployments_are "notes consensus running" "notes-previous standalone stopped"
equal "$(acme_orders)" 1

echo "an undo is refused while the old host is down, and a boot starts only the new deployment"
remember later 'Written to the cluster'
host_cut_power 1
end_logins
expect 1 memories migrate notes --undo --allow-data-loss
contains "$err" "can't be reached, so the migration can't be undone; nothing was changed"
deployments_are "notes consensus running" "notes-previous standalone stopped"
host_boot 1
is_found() { [ "$(call GET /v1/memories/later 2>/dev/null)" = 200 ]; }
wait_until 120 is_found
previous=$(memories show notes-previous --json | jq -r '.resources[] | select(.node) | .outputs.layout')
prints_nothing on_host 1 "systemctl list-units --state=running --plain --no-legend 'memories_$previous-*'"

echo "the way back"
expect 0 memories migrate notes --undo --allow-data-loss
spaces_are_served
equal "$(call GET /v1/memories/later)" 404
expect 0 memories delete notes-next
spaces_are_served

echo "deleting the old deployment harms nothing on its host"
begin_notes
expect 0 memories migrate notes three.yaml
echo "$err" | finds "writes paused for"
end_notes "a second migration"
no_note_lost_by "the old deployment's deletion" 0 memories delete notes-previous
expect 0 memories status notes --exit-code
equal "$(acme_orders)" 1
expect 0 memories delete notes
host_files 1 | lacks 'memories[_.]'
