#!/bin/sh
# No command calls a deployment "running" while nothing is archived.
# shellcheck disable=SC2086 # $secrets are words
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
. "$srcdir/tests/end_to_end/lib/verdict.sh"
cd "$test_dir" || exit

archive=$test_dir/archive
mkdir "$archive"
prepare_cheap_archive "$archive"
cat >shop.yaml <<END
name: shop
topology: standalone
config:
  backup: {archive: {to: $archive}}
  workload: {command: [sh, -c, 'echo first >orders; exec sleep infinity']}
END
equal "$(memories deploy shop.yaml $secrets --json | jq -r .status)" running
all_report shop running

echo "a copy does not write the original's archive"
equal "$(memories deploy --from "$archive" --name copy --json | jq -r .status)" degraded
all_report copy degraded
equal "$(status_of copy .degraded_by)" archive_lag

echo "wait accepts such a copy, as in release 1.1.0"
expect 0 memories wait copy --timeout 10
contains "$err" "the archive"

echo "the archive of a deployment in uses counts only while its node confirms it"
expect 0 memories delete copy
expect 0 memories delete shop
mkdir "$archive.notes"
prepare_cheap_archive "$archive.notes"
echo "{name: notes, topology: standalone, config: {backup: {archive: {to: $archive.notes}}}}" >notes.yaml
echo '{name: user, topology: standalone, config: {uses: [notes], workload: {command: [sleep, infinity]}}}' >user.yaml
expect 0 memories deploy notes.yaml $secrets
expect 0 memories deploy user.yaml
expect 0 memories status user
echo "$out" | lacks "which this deployment uses"
expect 0 memories deploy --from "$archive.notes" --name copy
expect 0 memories update user --set 'uses=[copy]'
expect 0 memories status user
contains "$out" "which this deployment uses: the last backup is not confirmed to be in $archive.notes"
