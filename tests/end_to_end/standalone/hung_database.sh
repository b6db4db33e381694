#!/bin/sh
# hung_database.sh - an update does not wait for ever for a suspended PostgreSQL, and names the remedy
. "${srcdir:-.}/tests/env.sh"
command -v pg_ctlcluster >/dev/null || skip "postgresql is not installed"
cd "$test_dir" || exit
chmod 755 .

mkdir app
echo hello >app/index.html
cat >shop.yaml <<'END'
topology: standalone
provider: local
name: shop
config:
  isolation: process
  update: {watch_s: 0}
  workload: {directory: app, database: postgresql, services: {worker: sleep infinity}}
END
expect 0 memories deploy shop.yaml
postmaster=$(head -n 1 "$(find "$MEMORIES_STATE_DIR" -name postmaster.pid)")
equal "$(cat "/proc/$postmaster/comm")" postgres
continue_postmaster() { kill -CONT "$postmaster" 2>/dev/null || :; }
at_exit continue_postmaster

kill -STOP "$postmaster"
expect 1 timeout -k 5 400 memories update shop --set workload.environment.A=1
contains "$err" "the database has not responded for 60 s"

echo "the remedy works"
expect 0 memories restart shop
expect 0 memories update shop --set workload.environment.A=1
expect 0 memories status shop --exit-code
