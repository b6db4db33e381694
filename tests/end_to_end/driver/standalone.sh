#!/bin/sh
# standalone.sh - the life of a standalone on a machine driver whose addresses change at each start
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hoster.sh"

hosts_network "$@"
hoster_start
hoster_faults '{"moves": true}'
cd "$test_dir"
cat >site.yaml <<'END'
topology: standalone
provider: hoster
config:
  workload:
    command: [python3, -u, -m, http.server, "8080", --bind, "%a", --directory, "%d"]
    ports: [8080, 8081]
  network: {security: {rules: [{name: office, protocol: tcp, ports: ["8081"], source_ranges: [192.0.2.0/24]}]}}
END

page() { curl -fsS --max-time 5 "http://$(machine_of node1 address):8080/page"; }
logs_in_with() {
    ssh -o ControlPath=none -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -i "$1" \
        "memories_login@$(machine_of node1 address)" true
}

expect 0 memories deploy site.yaml --name site
memories exec site -- sh -c 'echo first >page'
equal "$(page)" first
expect 28 curl -s --connect-timeout 1 "http://$(machine_of node1 address):8081/"
memories logs site | finds 'GET /page'
expect 0 memories metrics site --json

echo "backup and restore"
expect 0 memories backup site "$test_dir/site.backup"
memories exec site -- sh -c 'echo second >page'
expect 0 memories restore site "$test_dir/site.backup" --yes
equal "$(page)" first

echo "a changed size is not passed off as done"
machine=$(machine_of node1 id)
expect 0 memories update site --set size=large
contains "$err" "existing machines stay as they are"
equal "$(machine_of node1 id)" "$machine"

echo "stop switches the machine off, and start follows it to its new address"
address=$(machine_of node1 address)
expect 0 memories stop site
equal "$(machine_of node1 state)" stopped
expect 1 memories update site --set 'workload.environment.A=b'
contains "$err" "memories start"
expect 0 memories start site
different "$(machine_of node1 address)" "$address" "the service has moved it"
equal "$(page)" first
equal "$(memories show site --json | jq -r '.status + " " + .endpoints[0]')" "running $(machine_of node1 address):8080"

echo "so does heal after a stop in the console"
at_console node1 off
equal "$({ memories status site --json || :; } | jq -r '.members[0].state')" stopped
expect 0 memories heal site
echo "$err" | lacks "the login fails\|former firewall"
equal "$(machine_of node1 id) $(page)" "$machine first"

echo "a rotation and ssh_keys change who can log in"
cp "$MEMORIES_STATE_DIR"/secrets/*/login.key previous.key
logs_in_with previous.key
expect 0 memories rotate site
expect 255 logs_in_with previous.key
ssh-keygen -q -t ed25519 -N '' -f colleague
expect 0 memories update site --set "ssh_keys=[\"$(cat colleague.pub)\", \"$(cat "$HOME/.ssh/id_ed25519.pub")\"]"
logs_in_with colleague

echo "recover finds machine and node by the user's own key"
eval "$(memories env site)"
export MEMORIES_STATE_DIR="$test_dir/other"
memories recover --provider hoster | finds "$MEMORIES_DEPLOYMENT"
expect 0 memories recover "$MEMORIES_DEPLOYMENT" site.yaml
expect 0 memories update "$MEMORIES_DEPLOYMENT"
equal "$(machine_of node1 id) $(memories exec "$MEMORIES_DEPLOYMENT" -- cat page)" "$machine first"

echo "a deleted machine is replaced only on request, and a backup brings the data back"
at_console node1 delete
expect 1 memories update "$MEMORIES_DEPLOYMENT"
equal "$(machine_count)" 0
expect 0 memories heal "$MEMORIES_DEPLOYMENT" --node node1 --allow-data-loss --yes
expect 0 memories restore "$MEMORIES_DEPLOYMENT" "$test_dir/site.backup" --yes
equal "$(machine_count) $(page)" "1 first"

expect 0 memories stop "$MEMORIES_DEPLOYMENT"
expect 0 memories delete "$MEMORIES_DEPLOYMENT" --yes
equal "$(machine_count)" 0
