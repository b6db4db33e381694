#!/bin/sh
# driver_call.sh - memories-plugin call runs a machine driver's own functions
. "$srcdir/tests/env.sh"
. "$srcdir/tests/kit/driver/lib.sh"
start_service
exec </dev/null
driver=plugins/provider-rental.exec

field() { printf '%s' "$out" | jq -r "$1"; }
listed() { memories-plugin call $driver list | jq -r --arg name "$name" ".machines[] | select(.name == \$name) | $1"; }
is_listed() { [ "$(listed .state)" = "$1" ]; }

echo "the list is the author's, with other people's machines"
expect 0 memories-plugin call $driver list
equal "$(field '.machines[].name')" other0

echo "create gets an order as the kit makes it"
echo 'config: {ssh_keys: [ssh-ed25519 AAAAmine]}' >keys.yaml
expect 0 memories-plugin call $driver create --config keys.yaml --print-request
equal "$(field 'keys | join(" ")') $(field '.labels | length')" "labels name node user_data 5"
contains "$(field .user_data)" "ssh-ed25519 AAAAmine"
equal "$(machine_names)" other0

expect 0 memories-plugin call $driver create
name=$(field .name)
contains "$name" memories-call-node1-
equal "$(listed '.labels["memories-proof"]')" "$(field '.labels["memories-proof"]')"
wait_until 20 is_listed running

echo "a list that the kit rejects is shown with the reason"
mkdir -m 700 broken
sed 's/"active": "running"/"active": "active"/' $driver >broken/provider-rental.exec
chmod 755 broken/provider-rental.exec
expect 1 memories-plugin call broken/provider-rental.exec list
equal "$(field '.machines[0].state')" active
contains "$err" "\`state\` is not one of pending, running, stopped and failed"

echo "power and delete take an id"
id=$(listed .id)
expect 1 memories-plugin call $driver delete
contains "$err" "requires a machine's \`id\`"
expect 0 memories-plugin call $driver power --request "{\"id\": \"$id\", \"on\": false}"
wait_until 20 is_listed stopped
expect 0 memories-plugin call $driver delete --request "{\"id\": \"$id\"}"
wait_until 20 is_listed ""
expect 1 memories-plugin call $driver delete --request "{\"id\": \"$id\"}"
contains "$err" "no such server"

expect 1 memories-plugin call $driver remove
contains "$err" 'use one of the functions `create`, `list`, `delete` or `power`'
