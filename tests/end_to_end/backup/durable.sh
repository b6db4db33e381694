#!/bin/sh
# durable.sh - a power failure right after `backup` and `restore`: the image of a disk has what was synced to it
. "${srcdir:-.}/tests/end_to_end/lib/power_cut.sh"

cat >"$test_dir/one.yaml" <<'END'
topology: standalone
provider: local
name: one
config: {isolation: process, workload: {command: [sleep, infinity]}}
END
expect 0 memories deploy "$test_dir/one.yaml"
head -c 500000 /dev/urandom >"$test_dir/table"
memories exec one -- cp "$test_dir/table" table
expect 0 memories backup one "$MEMORIES_STATE_DIR/one.backup"
expect 0 memories restore one "$MEMORIES_STATE_DIR/one.backup"

cut_power
cmp "$test_dir/table" "$after"/local/*/nodes/node1/data/table
survived "$MEMORIES_STATE_DIR/one.backup"

expect 0 memories delete one
release_disk
