#!/bin/sh
# kept_loss.sh - the loss of one kept path is reported, also after an update, and its backup replaces no better one
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"

refuses_to_replace() {
    expect 1 memories backup a "$1"
    contains "$err" "was emptied, so its backup does not overwrite"
}
reports_loss() {
    expect 1 memories status a --exit-code
    contains "$out" "are gone from %d/.kept ($1)"
}
echo 1 >app/version
configure "services: {worker: sleep 600}" 'backup: {before: ["true"]}' "keep: [uploads, avatars, late.db, unused.db, tmp, down.flag]"
expect 0 memories deploy a.yaml --set 'defaults="1.2"'
directory=$(data)
expect 0 memories backup a early.backup
changed=$(stat -c %z "$directory")
memories run a -- sh -c 'touch down.flag; echo signed >uploads/contract; echo rows >late.db'
wait_until 30 grep -q late.db "$directory/.memories-kept-paths"
equal "$(stat -c %z "$directory")" "$changed" # or tar would warn during an online backup

echo "a cache, an empty file, or a file that was never written, is no loss"
rm "$directory/.kept/down.flag"
touch "$directory/table"
rmdir "$directory/.kept/tmp"
expect 0 memories status a --exit-code

echo "each further loss protects the backup from before it"
rm "$directory/table"
expect 0 memories backup a whole.backup
expect 0 memories backup a whole.backup
rm -r "$directory/.kept/uploads"
reports_loss uploads
refuses_to_replace whole.backup
expect 0 memories backup a partial.backup
contains "$err" "-- rm .memories-kept-paths"
touch "$directory/table"
expect 0 memories backup a partial.backup

echo "an update that creates the paths again does not hide their loss"
rm "$directory/.kept/late.db"
expect 0 memories update a --set 'workload.release=touch late.db'
contains "$err" "the kept files of late.db, uploads were lost"
test -f "$directory/.kept/late.db"
reports_loss "late.db, uploads"
refuses_to_replace partial.backup

echo "the user accepts a loss, or restores a backup, even one from before a file existed"
expect 0 memories exec a -- rm .memories-kept-paths
expect 0 memories status a --exit-code
expect 0 memories backup a accepted.backup --json
equal "$(echo "$out" | jq .unconfirmed)" null
expect 0 memories restore a partial.backup
reports_loss uploads
expect 0 memories restore a early.backup
expect 0 memories status a --exit-code
expect 0 memories delete a
