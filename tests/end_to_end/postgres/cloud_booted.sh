#!/bin/sh
# cloud_booted.sh - machines of a simulated Google Cloud become a cluster without a login; it is backed up and restored by ssh
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/cloud_booted.sh"
. "$srcdir/tests/end_to_end/lib/postgres_data.sh"

command -v ssh >/dev/null || skip "ssh is not installed (apt-get install openssh-client)"
cloud_booted_machines
need_postgres_on_machines
start_gcp
cd "$test_dir"

machine_of() { cloud_ask "next('instance-' + one['id'] for one in state['instances'] if one['name'].endswith('-$1'))"; }

mkdir -p bin
ssh-keygen -q -t ed25519 -N '' -f key
printf '%s\n' "IdentityFile $PWD/key" "UserKnownHostsFile $PWD/known_hosts" 'StrictHostKeyChecking accept-new' >ssh_config
printf '#!/bin/sh\nexec %s -F %s "$@"\n' "$(command -v ssh)" "$PWD/ssh_config" >bin/ssh
chmod +x bin/ssh
PATH=$PWD/bin:$PATH

echo "{topology: postgres, provider: gcp, name: one,
    config: {project_id: memories-tests, region: us-west1, ssh_keys: ['root:$(cat key.pub)']}}" >one.yaml
expect 0 memories deploy one.yaml

# The machines' image has neither Google's agent, which gives the keys to their users, nor sudo.
for node in node1 node2 node3; do
    in_machine $node install -D -m 600 /dev/null /root/.ssh/authorized_keys
    in_machine $node tee /root/.ssh/authorized_keys <key.pub
    in_machine $node apt-get -qq install sudo
done
back_up_green
restore_green
