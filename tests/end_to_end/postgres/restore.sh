#!/bin/sh
# restore.sh - the agent's backup and restore test; a new deployment from a backup; a dump that can't be loaded
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/agent_backups.sh"
. "$srcdir/tests/end_to_end/lib/postgres_data.sh"

deploy_here --set healing=false --set "backup={every: 1d, to: \"$vault\"}"
back_up_green
agent_start
wait_until 300 state_is .backup.proven_number 1
agent_stop
expect 0 memories delete one

echo "a new deployment has other passwords"
expect 0 memories deploy --from "$(file_of 1)" --name one
has_colour red

echo "a new etcd forms also with a member that has joined later"
expect 0 memories heal one --node node1
restore_green

echo "the former data come back if the dump can't be loaded"
query "CREATE FUNCTION client() RETURNS inet IMMUTABLE RETURN inet_client_addr();
    CREATE TABLE guests (address inet NOT NULL GENERATED ALWAYS AS (client()) STORED); INSERT INTO guests DEFAULT VALUES"
expect 0 memories backup one "$backup"
query "UPDATE colour SET name = 'blue'"
expect 1 memories restore one "$backup"
contains "$err" "is running with its previous data"
has_colour blue
