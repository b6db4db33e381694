#!/bin/sh
# power_cut.sh - what a record, a marker or a later attempt relies on is on the disk first
. "${srcdir:-.}/tests/end_to_end/lib/power_cut.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"

echo "a deployment's keys and certificates"
echo '{name: b, topology: standalone, config: {isolation: process}}' >b.yaml
expect 0 memories deploy b.yaml
expect 0 memories rotate b
cut_power_after_commit
survived "$MEMORIES_STATE_DIR/secrets"
expect 0 memories delete b

echo "the work of a bootstrap's command"
cat >a.yaml <<'END'
name: a
topology: standalone
config: {isolation: process, workload: {command: [sleep, infinity], commands: [[sh, -c, "echo made >made"]]}}
END
expect 0 memories deploy a.yaml
cut_power_after_commit
survived "$(data)/made"
expect 0 memories delete a

echo "during a migration: the new tree, and the files that a kept path has got"
mkdir app/uploads
echo first >app/uploads/first
keys() {
    configure "services: {worker: sleep 600}" "keep: [uploads]" \
        'release: touch "%d/migrates"; while [ -e "%d/pause" ]; do sleep 0.1; done' "$@"
}
keys
expect 0 memories deploy a.yaml
directory=$(data)
shipping=${directory%/*}/config/shipping

echo second >app/uploads/second
mv "$directory/migrates" "$directory/pause"
memories update a a.yaml &
wait_until 60 test -e "$directory/migrates"
cut_power_after_commit
rm "$directory/pause"
wait $!
survived "$directory/.kept"
survived "$shipping/private/manifests"
survived "$shipping/private/objects"

echo "a build does not use the caches that an unfinished one has written before a boot"
keys 'build: {command: "touch ~/torn; false"}'
expect 1 memories update a a.yaml
test -e "$shipping/builds/home/torn"
expect 0 memories stop a
sed -i "s/$(cat /proc/sys/kernel/random/boot_id)/earlier/" "$shipping/private/state.json"
expect 0 memories start a
keys 'build: {command: "test ! -e ~/torn && touch ~/whole"}'
expect 0 memories update a a.yaml

echo "those of a finished one stay"
expect 0 memories stop a
sed -i "s/$(cat /proc/sys/kernel/random/boot_id)/earlier/" "$shipping/private/state.json"
expect 0 memories start a
keys 'build: {command: "test -e ~/whole"}'
expect 0 memories update a a.yaml
expect 0 memories delete a

echo "the keys of a last shipment don't come back"
node=$MEMORIES_STATE_DIR/node
mkdir -p "$node/data" "$node/config/shipping/private" "$node/config/shipping/certificates"
echo hush >"$node/config/shipping/certificates/site.key"
echo '{"settings": {"key": "hush"}}' >"$node/config/shipping/private/state.json"
sync -f "$node"
env -C "$node/data" python3 "$srcdir/node/scripts/retire.py"
cut_power
expect 1 grep -r hush "$after/node"

echo "the database's access rules, which each start reads and extends"
mkdir "$node/cluster"
echo 'local all app trust' >"$node/cluster/pg_hba.conf"
touch "$node/cluster/postgresql.conf"
sync -f "$node"
PYTHONPATH=$srcdir/node env -C "$node" python3 -B - <<'END'
from unittest.mock import Mock

from postgresql.single import prepare_start

prepare_start(Mock(parameters=dict))
END
cut_power_after_commit
survived "$node/cluster/pg_hba.conf"

echo "the archive's settings, without a takeover that has failed"
mkdir "$node/archive"
PYTHONPATH=$srcdir/node MEMORIES_ARCHIVE=$node/archive python3 -B - <<'END'
from contextlib import suppress
from unittest.mock import Mock, patch

from archiver.steps import Failure, require_takeover

with suppress(Failure), patch("archiver.steps.read_catalog", return_value={}):
    require_takeover(Mock(), {"takeover": "a"}, "refused")
END
cut_power_after_commit
survived "$node/archive/settings.json"
release_disk
