#!/bin/sh
# cloud_booted.sh [CLOUD] - a simulated cloud's machines become a cluster without a login, and its balancer follows the primary
. "${srcdir:-.}/tests/env.sh"
cloud=${1:-gcp}
# shellcheck source=tests/end_to_end/lib/gcp.sh
. "$srcdir/tests/end_to_end/lib/$cloud.sh"
. "$srcdir/tests/end_to_end/lib/cloud_booted.sh"
. "$srcdir/tests/end_to_end/lib/postgres_data.sh"

command -v ssh >/dev/null || skip "ssh is not installed (apt-get install openssh-client)"
cloud_booted_machines "$cloud"
need_postgres_on_machines
cd "$test_dir"
if [ "$cloud" = aws ]; then # its balancer has a name; this mount namespace is the test's own
    echo "127.0.0.1 localhost" >hosts
    mount --bind hosts /etc/hosts || skip "/etc/hosts can't be replaced"
    start_aws --hosts "$PWD/hosts"
else
    "start_$cloud"
fi
cloud_seen_as 203.0.113.1

mkdir -p bin
ssh-keygen -q -t ed25519 -N '' -f key
printf '%s\n' "IdentityFile $PWD/key" "UserKnownHostsFile $PWD/known_hosts" 'StrictHostKeyChecking accept-new' >ssh_config
printf '#!/bin/sh\nexec %s -F %s "$@"\n' "$(command -v ssh)" "$PWD/ssh_config" >bin/ssh
chmod +x bin/ssh
PATH=$PWD/bin:$PATH
login= rule=
if [ "$cloud" = gcp ]; then
    login=", ssh_keys: ['root:$(cat key.pub)']"
    rule=", security: {rules: [{name: ssh, protocol: tcp, ports: ['22'], source_ranges: [0.0.0.0/0]}]}"
fi

echo "{topology: postgres, provider: $cloud, name: one,
    config: {region: $cloud_region, network: {load_balancer: true$rule}$login}}" >one.yaml
expect 0 memories deploy one.yaml
say "deployed"
[ "$cloud" = aws ] || cloud_hides "$(cat "$MEMORIES_STATE_DIR"/secrets/postgres-*/tokens/app)"
balancer=$(told .load_balancer.address)
memories env one | finds -F "@$balancer:5432/app?"
follows_primary 5432 "$balancer" "$balancer" "$balancer"
say "the balancer has followed a switchover"

# gets_in SOURCE HOST PORT
gets_in() { python3 -c "import socket; socket.create_connection(('$2', $3), 2, ('$1', 0))"; }
ip address add 203.0.113.9/32 dev lo
node=$(memories show one --json | jq -er '.resources[] | select(.key == "node/node1").outputs.public_ip')
for host in "$balancer" "$node"; do
    gets_in 203.0.113.1 "$host" 5432
    expect 1 gets_in 203.0.113.9 "$host" 5432
done
expect 1 gets_in 203.0.113.9 "$node" "$(told '.load_balancer.ports[0].node_port')"
contains "$err" "timed out"
say "only the operator gets in"

echo "{topology: standalone, provider: $cloud, name: shop, config: {region: $cloud_region, network: {cidr: 10.1.0.0/16},
    uses: [{name: one, database: app}], update: {watch_s: 0}, workload: {packages: [{name: postgresql-client, commands: [psql]}],
    release: [psql, -c, 'CREATE TABLE orders AS SELECT 7'], command: [sleep, infinity]}}}" >shop.yaml
expect 0 memories deploy shop.yaml
equal "$(query 'TABLE orders')" 7
expect 0 memories delete shop
say "an application has come through it"

cloud_lose node1 node2 node3
expect 0 memories heal one
wait_until 60 query 'TABLE orders'
equal "$(query 'TABLE orders')" 7
say "the data have outlived all machines"

if [ -n "$login" ]; then
    machine_of() { cloud_ask "next('instance-' + one['id'] for one in state['instances'] if one['name'].endswith('-$1'))"; }
    # The machines' image has neither Google's agent, which gives the keys to their users, nor sudo.
    for node in node1 node2 node3; do
        in_machine $node install -D -m 600 /dev/null /root/.ssh/authorized_keys
        in_machine $node tee /root/.ssh/authorized_keys <key.pub
        in_machine $node apt-get -qq -o Dpkg::Options::=--force-confnew install sudo # cloud-init has written a sudoers
    done
    back_up_green
    restore_green
    say "backed up and restored by ssh"
fi
gone one
