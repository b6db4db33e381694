#!/bin/sh
# leftovers.sh - a machine that a driver could not delete is never reused, hidden or reported as deleted
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hoster.sh"

hosts_network "$@"
hoster_start
cd "$test_dir"
printf '%s\n' 'topology: standalone' 'provider: hoster' 'config: {workload: {command: [sleep, infinity]}}' >site.yaml

echo "no machine is ordered that this machine's ssh could not reach"
mkdir old
printf '%s\n' '#!/bin/sh' 'echo "Bad configuration option: knownhostscommand" >&2; exit 255' >old/ssh
chmod +x old/ssh
PATH=$test_dir/old:$PATH expect 1 memories deploy site.yaml
contains "$err" "8.5 or later"
equal "$(machine_count)" 0

echo "keys that the driver does not read are named"
expect 0 memories plan site.yaml --set hardware.cpu.vcpus=64
contains "$err" "config.hardware: has no effect"

echo "a timeout says what the machine has last done"
expect 1 memories deploy site.yaml --name idle --timeout 15 --quiet
contains "$err" "can't log in at"
equal "$(machine_count)" 0

echo "a pending order is not given up with another account's credentials"
export HOSTER_NAMES_ACCOUNT=yes
hoster_faults '{"hold": true}'
memories deploy site.yaml --name idle-order &
wait_until 60 has_machines 1
kill -KILL $!
wait $! || :
hoster_faults '{"hold": false, "account": "second"}'
expect 1 memories delete idle-order --yes
contains "$err" "belongs to the account first"
hoster_faults '{"account": null}'
expect 0 memories delete idle-order --yes
equal "$(machine_count)" 0

echo "a name has no two hyphens in a row"
expect 0 memories deploy site.yaml --name customer-portal-api-prod
machine_of node1 name | finds -x 'memories-customer-portal-api-node1-[0-9a-f]\{12\}'
site=customer-portal-api-prod machine=$(machine_of node1 id)

echo "a second machine of the node is named"
hoster_machines | jq '.[0] | {name: "memories-idle", labels, user_data: ""}' | curl -fsS -o twin -d @- "$HOSTER_URL/machines"
is_named() { memories status $site 2>&1 | finds "machine memories-idle (id $(jq -r .id twin)) is billed but not used"; }
wait_until 20 is_named
curl -fsS -o /dev/null -X DELETE "$HOSTER_URL/machines/$(jq -r .id twin)"
wait_until 20 has_machines 1

echo "a replaced node's machine does not go to its successor"
hoster_faults '{"delete_status": 403}'
expect 1 memories heal $site --node node1 --allow-data-loss --yes
hoster_faults '{"delete_status": 202}'
{ memories status $site 2>&1 || :; } | lacks "no nodes"
expect 0 memories resume $site
different "$(machine_of node1 id)" "$machine" "the node has a new machine"
equal "$(machine_count)" 1

echo "an unlisted machine that refuses the login is not deleted"
hoster_faults '{"omit": "customer"}'
on_machine node1 rm /var/lib/memories-login/.ssh/authorized_keys
end_logins
expect 1 memories delete $site --yes
contains "$err" "Permission denied"

echo "nor is one whose deletion has no effect"
hoster_faults '{"omit": "", "delete_status": 404}'
expect 1 memories delete $site --yes
contains "$err" "still lists it"

echo "what is given up may still have secrets"
hoster_faults '{"delete_status": 403}'
expect 0 memories delete $site --forget --yes
contains "$out$err" "hold its data, keys and tokens"
