#!/bin/sh
# bundles.sh - a backup has the application's files, and brings them to another state directory
. "${srcdir:-.}/tests/env.sh"

mkdir "$test_dir/app"
echo one >"$test_dir/app/version"
cat >"$test_dir/one.yaml" <<'END'
topology: standalone
provider: local
name: one
config:
  isolation: process
  update: {watch_s: 0}
  workload:
    directory: app
    files: [{path: "%d/settings", content: given}]
    command: [sh, -c, "cat %p/version >>%d/started; exec sleep infinity"]
END
has_started() { [ "$(memories exec one -- cat started | xargs)" = "$1" ]; }

expect 0 memories deploy "$test_dir/one.yaml"
wait_until 30 has_started one
expect 0 memories backup one "$test_dir/plain"
equal "$(head -c 17 "$test_dir/plain")" "memories-backup 3"
skip=$(sed -n '2{p;q}' "$test_dir/plain" | python3 -c 'import json, sys
print(sum(bundle["bytes"] for bundle in json.load(sys.stdin)["bundles"]))')
contains "$(tail -n +3 "$test_dir/plain" | tail -c +$((skip + 1)) | tar -tf -)" ./started

echo "files of the configuration are no data"
mv "$(memories exec one -- pwd)/started" "$test_dir"
expect 0 memories stop one
expect 1 memories backup one "$test_dir/plain"
contains "$err" "has no data, so its backup does not overwrite"
expect 0 memories start one

echo "a plan names the files"
echo two >"$test_dir/app/version"
for number in $(seq 31); do : >"$test_dir/app/z$number"; done
expect 2 memories plan one "$test_dir/one.yaml" --detailed-exitcode
contains "$out" "; files: 31 added, 1 changed, 0 removed
   changed version
   added   z1
"
contains "$out" "   and 2 more"

echo "a restore leaves the version alone"
expect 0 memories update one "$test_dir/one.yaml"
expect 0 memories restore one "$test_dir/plain"
wait_until 30 has_started "one two"
expect 0 memories plan one "$test_dir/one.yaml" --detailed-exitcode

echo "sealed and through a pipe, into a state directory that has nothing"
export MEMORIES_PASSPHRASE=words
memories backup one - >"$test_dir/sealed"
expect 0 memories delete one
equal "$(find "$MEMORIES_STATE_DIR/bundles" -type f)" ""
rm -r "$test_dir/app" "$MEMORIES_STATE_DIR"/memories.*
cat "$test_dir/sealed" | memories deploy --from -
wait_until 30 has_started "one two two"
expect 0 memories delete one
