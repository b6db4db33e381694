#!/bin/sh
# booted.sh - a cluster of real etcds on a simulated Google Cloud, and a node with a data disk, get back what a backup has:
# by the system's ssh, into machines that boot a systemd, a cloud-init and an sshd of their own
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/cloud_booted.sh"

for program in ssh ssh-keygen etcdctl curl; do
    command -v $program >/dev/null || skip "$program is not installed (apt-get install openssh-client etcd-client curl)"
done
cloud_booted_machines
start_gcp

machine_of() { cloud_ask "next('instance-' + one['id'] for one in state['instances'] if one['name'].endswith('-$1'))"; }

# The operator's ssh, with a home of its own.
mkdir "$test_dir/bin" "$test_dir/ssh"
ssh-keygen -q -t ed25519 -N '' -f "$test_dir/ssh/key"
cat >"$test_dir/ssh/config" <<END
IdentityFile $test_dir/ssh/key
IdentitiesOnly yes
UserKnownHostsFile $test_dir/ssh/known_hosts
END
printf '#!/bin/sh\nexec %s -F %s "$@"\n' "$(command -v ssh)" "$test_dir/ssh/config" >"$test_dir/bin/ssh"
chmod +x "$test_dir/bin/ssh"
PATH=$test_dir/bin:$PATH

# It can be made to fail at one step.
# shellcheck disable=SC2016 # for the shell there
sudo='#!/bin/sh
case $* in *" put memories- "*) [ ! -e /cannot-put ] || exit 1 ;; esac
shift 2
exec "$@"'
# let_in NODE… - Google's own agent, which gives the keys to their users, is not in the machines' image, and neither is sudo
let_in() {
    for node in "$@"; do
        # shellcheck disable=SC2016 # for the shell there
        wait_until 120 in_machine "$node" sh -c 'mkdir -p -m 0700 /root/.ssh && echo "$1" >/root/.ssh/authorized_keys &&
            echo "$2" >/usr/local/bin/sudo && chmod +x /usr/local/bin/sudo' \
            sh "$(cat "$test_dir/ssh/key.pub")" "$sudo" 2>"$test_dir/let_in"
    done
}

key="root:$(cat "$test_dir/ssh/key.pub")"
sed "s/project_id: .*/project_id: memories-tests/; s|^config:|&\n  ssh_keys: [\"$key\"]|" \
    "$srcdir/examples/custom-network.yaml" >"$test_dir/group.yaml"

# By the gateway of node1's etcd, whose keys and values are in base64.
encoded() { printf %s "$1" | base64 -w0; }
range() { ask "{\"key\":\"$(encoded "$1")\"}" /v3/kv/range; }
value_of() { pick 'd["kvs"][0]["value"]' "$(range "$1")" | base64 -d; }
revision() { pick 'd["header"]["revision"]' "$(range colour)"; }
put() { contains "$(ask "{\"key\":\"$(encoded "$1")\",\"value\":\"$(encoded "$2")\"}" /v3/kv/put)" revision; }
# The deployment's id and certificates
use() {
    id=$(pick 'd["id"]' "$(memories show group --json)")
    secrets=$MEMORIES_STATE_DIR/secrets/$id
}
well() {
    is_well || fail "not well: $(status)"
    equal "$(ls "$MEMORIES_STATE_DIR/restores")" ""
    for node in node1 node2 node3; do
        equal "$(in_machine $node ls -A /var/lib/memories)" etcd
        different "$(in_machine $node stat -c %U /var/lib/memories/etcd/member)" root "etcd's data are root's"
    done
}

expect 0 memories deploy "$test_dir/group.yaml" --name group
: >"$test_dir/ssh/known_hosts" # a deploy that is slow asks its new machines for the cause
use
let_in node1 node2 node3
say "a consensus of 3"
put colour green
backup=$test_dir/group.backup
expect 0 memories backup group "$backup"
put colour red
seen=$(revision)

expect 1 memories restore group "$backup"
contains "$err" "Host key verification failed"
equal "$(value_of colour)" red
for node in node1 node2 node3; do
    memories exec group --node $node -- true 2>"$test_dir/err" && fail "an unknown key was taken without a question"
done
echo "StrictHostKeyChecking accept-new" >>"$test_dir/ssh/config"

expect 0 memories restore group "$backup"
equal "$(value_of colour)" green
[ "$(revision)" -gt "$seen" ] || fail "the revision was $seen, and is $(revision)"
well
say "its keys came back"

echo "when one node fails, all have their former data"
put colour blue
in_machine node3 touch /cannot-put
expect 1 memories restore group "$backup"
contains "$err" "is running with its previous data"
contains "$err" "node3 of $id can't move the restored data into place"
in_machine node3 rm /cannot-put
equal "$(value_of colour)" blue
well
say "and so did the former ones"
expect 0 memories delete group

echo "a new deployment out of the file alone, whose machines' keys nobody can know"
sed -i '/^StrictHostKeyChecking/d' "$test_dir/ssh/config"
memories deploy --from "$backup" --name group >"$test_dir/deployed" 2>&1 &
deploys=$!
let_in node1 node2 node3
wait $deploys || fail "$(cat "$test_dir/deployed")"
use
equal "$(value_of colour)" green
well
say "a new cluster has the keys"
expect 0 memories delete group

echo "a node with a data disk"
cat >"$test_dir/disk.yaml" <<END
topology: standalone
provider: gcp
config:
  region: us-west1
  ssh_keys: ["$key"]
  network: {security: {rules: [{name: ssh, protocol: tcp, ports: ["22"], source_ranges: [0.0.0.0/0]}]}}
  hardware: {cpu: {vcpus: 2}, memory: {ram: 4}, storage: {data_volume: {size: 30}}}
  workload: {command: [sh, -c, "cat %d/colour >>%d/seen; exec sleep infinity"]}
END
memories deploy "$test_dir/disk.yaml" --name disk >"$test_dir/deployed" 2>&1 &
deploys=$!
let_in node1
wait $deploys || fail "$(cat "$test_dir/deployed")"
data() { in_machine node1 "$@"; }
data test -e /var/lib/memories/seen # deploy has waited until the workload runs
data sh -c 'echo green >/var/lib/memories/colour'
echo "StrictHostKeyChecking accept-new" >>"$test_dir/ssh/config"
expect 0 memories backup disk "$test_dir/disk.backup"
seen_is() { [ "$(data cat /var/lib/memories/seen)" = "$1" ]; }
wait_until 60 seen_is green
data sh -c 'echo red >/var/lib/memories/colour'
expect 0 memories restore disk "$test_dir/disk.backup"
wait_until 60 seen_is green
equal "$(data cat /var/lib/memories/colour)" green
contains "$(data findmnt -no FSTYPE /var/lib/memories)" ext4
equal "$(data env LC_ALL=C ls -A /var/lib/memories | tr '\n' ' ')" ".memories-lineage colour seen "
data sh -c 'echo "an order" >>/var/log/memories/workload.log'
expect 0 memories logs disk --lines 1
contains "$out" "node1 | ==> workload <==
node1 | an order"
expect 0 memories delete disk
cloud_is state '{}'
say "a data disk"

echo "a first deployment that does not work says why, and keeps its logs"
memories deploy "$test_dir/disk.yaml" >"$test_dir/deployed" 2>&1 --set 'workload={command: [sh, -c, "echo no such table; exit 3"]}' &
deploys=$!
let_in node1
if wait $deploys; then fail "it is said to work: $(cat "$test_dir/deployed")"; fi
contains "$(cat "$test_dir/deployed")" "workload on node1 keeps exiting (exit 3, started"
contains "$(cat "$MEMORIES_STATE_DIR"/failed/standalone-gcp-*.log)" "==> workload <==
no such table"
cloud_is state '{}'
