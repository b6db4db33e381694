#!/bin/sh
# inventory.sh - status and backup name what no backup covers, and destructive commands name the backups
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"

status_says() { equal "$(memories status a --json | jq -r "$1")" "$2"; }
mkdir app/uploads
echo 1 >app/version
worker="services: {worker: sleep 600}"
hook='backup: {before: ["true"]}'
configure "$worker" "$hook"
expect 0 memories deploy a.yaml --set 'defaults="1.2"'
directory=$(data)
echo rows >"$directory/table"

echo "files beside the code are named, also with --quiet"
memories run a -- sh -c 'echo signed >uploads/contract.pdf; touch debug.log'
upload="(node1): the application has written uploads/contract.pdf into its code directory"
expect 0 memories status a --exit-code
contains "$out" "Not Backed Up: files (node1): no backup is known"
contains "$out" "$upload"
expect 0 memories -q backup a first.backup
contains "$out" "$upload"
status_says '.inventory[0] | [.name, .nodes[], .paths[], (.backups[] | .kind, .location, .key)] | join(" ")' \
    "files node1 $directory file $(realpath first.backup) memories.key"

echo "a backup that was replaced, or that its reader did not take, covers nothing"
mv first.backup moved.backup
echo other >first.backup
expect 1 sh -c 'memories backup a - >/dev/full'
status_says '.not_backed_up[0]' "files (node1): the last backup is no longer at $(realpath first.backup)"

echo "a stopped node's files are still named"
expect 0 memories stop a
expect 0 memories backup a second.backup --json
contains "$(echo "$out" | jq -r 'select(.incomplete) | .warnings[]')" "$upload"

echo "restore names the backup of what it replaces"
expect 0 memories restore a moved.backup
contains "$err" "to $(realpath second.backup) (key: memories.key)"

echo "kept paths are covered"
configure "$worker" "$hook" "keep: [uploads]"
expect 0 memories update a a.yaml
expect 0 memories backup a third.backup
echo "$out$err" | lacks -e "Not Backed Up" -e omits
status_says .not_backed_up null

echo "a link out of the data directory is named, unless it leads to a program, to the code or nowhere"
mkdir photos
ln -s /usr/bin/python3 /nowhere "$directory/table" "$directory/../config/app/version" "$PWD/photos" "$directory/.kept/uploads"
linked="(node1): .kept/uploads/photos -> $(realpath photos); move"
expect 0 memories status a --exit-code
contains "$out" "$linked"
expect 0 memories backup a third.backup --json
contains "$(echo "$out" | jq -r 'select(.incomplete) | .warnings[]')" "$linked"
echo .kept/uploads/photo >"$directory/.memories-omitted"
memories status a | finds -F "$linked"
echo .kept/uploads/photos >>"$directory/.memories-omitted"
expect 0 memories backup a third.backup
echo "$out$err" | lacks -F uploads/photos
rm -r photos "$directory/.memories-omitted"

echo "the loss of the kept paths is a fault, also beside other data"
mv "$directory/.kept" kept
expect 1 memories status a --exit-code
contains "$out" "the files listed under \`workload.keep\` are gone"
expect 1 memories backup a third.backup
contains "$err" "was emptied, so its backup does not overwrite"
mv kept "$directory/.kept"
status_says .status running

echo "the backup of an emptied directory does not replace one from before"
rm "$directory/table"
expect 1 memories backup a third.backup
contains "$err" "was emptied, so its backup does not overwrite"

echo "heal and delete name what they remove; a new node's data have no backup"
memories run a -- touch report.pdf
expect 0 memories heal a --node node1
contains "$err" "to $(realpath third.backup)"
contains "$err" "has written report.pdf"
expect 0 memories delete a
contains "$err" "this affects files (node1): no backup is known"
