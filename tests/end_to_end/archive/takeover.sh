#!/bin/sh
# A rehearsal takes the original's archive only on request, and the original can take it back.
# shellcheck disable=SC2086 # $secrets are words
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
cd "$test_dir" || exit

archive=$test_dir/archive
prepare_cheap_archive "$archive"
write_shop 1 "to: $archive, every: 3s"

elsewhere() (export MEMORIES_STATE_DIR="$test_dir/elsewhere" && "$@")
delete_elsewhere() { elsewhere delete_deployments; }
at_exit delete_elsewhere

add() { sql_of shop "INSERT INTO orders (item) VALUES ('$1')" && among_data shop "echo $1 >>items"; }
items() { echo "$(sql_of shop 'SELECT item FROM orders ORDER BY number' | xargs), $(among_data shop 'xargs <items')"; }

# answering ANSWER COMMAND - as typed at a prompt, where a command has its own process group
answering() { echo "$1" | SHELL=/bin/bash script -qec "set -m; $2; exit \$?" /dev/null; }

expect 0 memories deploy shop.yaml $secrets
add first
expect 0 memories stop shop

echo "a person is asked"
expect 0 elsewhere answering no "memories deploy --from $archive"
contains "$out" 'take over the archive'
elsewhere status_says shop 'degraded: .*this deployment is a copy'
expect 0 elsewhere memories delete shop

echo "a script with the defaults 1.2 makes a copy, which can take over later"
expect 0 elsewhere memories deploy --from "$archive" --set defaults=1.2
elsewhere status_says shop 'degraded: .*this deployment is a copy.*--take-over-archive'

echo "but not by an update that fails"
expect 1 elsewhere memories update shop --take-over-archive --set 'workload.release=exit 1'
expect 0 elsewhere memories rollback shop
elsewhere status_says shop 'degraded: .*this deployment is a copy'

expect 0 elsewhere memories update shop --take-over-archive
contains "$out" 'Status: running'
elsewhere add rehearsed
elsewhere await_archive shop
rehearsed=$(now)
elsewhere await_archive shop

echo "the original takes its archive back"
expect 0 memories start shop
status_says shop 'degraded: .*no longer writes to the archive.*--take-over-archive'
add second
expect 0 memories update shop --take-over-archive
contains "$out" 'Status: running'
wait_until 60 elsewhere status_says shop 'degraded: .*no longer writes to the archive'
expect 0 elsewhere memories delete shop
await_archive shop

echo "each moment has the data of its writer"
expect 0 elsewhere memories deploy --from "$archive" --set defaults=1.2 --take-over-archive --set backup.archive.keep=1d
contains "$err" 'the shorter backup.archive.keep deletes'
contains "$out" 'Status: running'
equal "$(elsewhere items)" 'first second, first second'
expect 0 elsewhere memories restore shop --at "$rehearsed"
equal "$(elsewhere items)" 'first rehearsed, first rehearsed'
