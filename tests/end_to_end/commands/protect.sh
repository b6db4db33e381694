#!/bin/sh
# protect.sh - `protect: true` refuses `delete` and each loss of data, until an update of its own ends it
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"

echo '{topology: standalone, provider: local, config: {workload: {command: [sleep, infinity]}}}' >"$test_dir/site.yaml"
expect 0 memories deploy --name site "$test_dir/site.yaml"
expect 0 memories exec site -- sh -c 'echo precious >kept'
expect 0 memories backup site "$test_dir/site.backup"
expect 0 memories update site --set protect=true

refused() {
    ! memories "$@" >"$test_dir/refusal" 2>&1 </dev/null || fail "memories $* is not refused"
    contains "$(cat "$test_dir/refusal")" 'has `protect: true`'
    equal "$(memories exec site -- cat kept)" precious
}
refused delete site
refused delete site --forget
refused delete site --yes --allow-data-loss
refused heal site --node node1
refused heal site --node node1 --allow-data-loss
refused restore site "$test_dir/site.backup"
refused update site --set protect=false --set workload.restart=never
refused update site "$test_dir/site.yaml"

echo "a rollback keeps the protection"
expect 0 memories update site --set 'workload.command=[sleep, 1d]'
expect 0 memories update site --rollback
refused delete site

expect 0 memories update site --set protect=false
expect 0 memories delete site

echo "an error that suggests --allow-data-loss also says what has to come first"
can_isolate || skip_rest "nodes can't have namespaces here: $why_not"
expect 0 memories deploy --name moved "$test_dir/site.yaml" --set protect=true --set isolation=process
expect 0 memories exec moved -- touch kept
expect 1 memories update moved --set isolation=namespace
contains "$err" "--allow-data-loss"
contains "$err" "--set protect=false"
expect 0 memories update moved --set protect=false
expect 1 memories update moved --set isolation=namespace
echo "$err" | lacks "protect=false"
