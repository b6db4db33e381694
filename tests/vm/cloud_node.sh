# shellcheck shell=sh disable=SC2154 # what tests/env.sh and cloud.sh define
# cloud_node.sh - a node of a simulated cloud on a virtual machine (tests/simulators/common/qemu_machine.py); sourced
#
#     cloud_vms CLOUD      first of all: instances are to be such machines
#     node_lives CHECK     deploys a node, reboots it with new user data, and replaces it. CHECK is a shell line for the
#                          node, which succeeds if $disk is the data disk of its cloud

. "$srcdir/tests/vm/accelerator.sh"

cloud_vms() {
    cloud_machine_root=${MEMORIES_VM_DIR:-/nonexistent}/image-cloud
    [ -e "$cloud_machine_root/recipe" ] || skip "there is no image of a cloud's machine: run ./run-tests.sh --vm"
    command -v qemu-system-x86_64 >/dev/null || skip "qemu-system-x86_64 is not installed: run ./run-tests.sh --vm"
    cloud_machines
    echo "$1" >"$MEMORIES_TEST_MACHINES/.cloud"
    at_exit show_console
}

began=$(date +%s)
say() { echo "$(($(date +%s) - began)) s: $*"; }

machine() { ls "$MEMORIES_TEST_MACHINES"; }
console() { cat "$MEMORIES_TEST_MACHINES/$(machine)/console"; }
show_console() { [ "$test_status" = 0 ] || tail -n 60 "$simulated.log" "$MEMORIES_TEST_MACHINES"/*/console; }
has_booted() { [ "$(console 2>/dev/null | grep -ac 'memories: done')" = "$1" ]; }

# configure WORD: the workload appends it to a file at each start
configure() {
    cat >"$test_dir/node.yaml" <<END
topology: standalone
provider: $cloud_name
config:
  region: $cloud_region
  hardware: {memory: {swap: 1}, storage: {data_volume: {size: 30}}}
  workload: {command: [sh, -c, "echo $1 >>%d/words; sync; exec sleep infinity"]}
END
}

# is_well BOOTS WORDS: all in one login, since each takes seconds
is_well() {
    wait_until 300 has_booted "$1"
    expect 0 memories exec node -- sh -xec "
        systemctl start memories-bootstrap
        cloud-init status --wait
        systemctl is-system-running --wait
        [ \"\$(xargs </var/lib/memories/words)\" = '$2' ]
        disk=\$(findmnt -no SOURCE /var/lib/memories)
        $disk_check
        [ \$(hostname) = node1 ]
        grep -q '^/swapfile ' /proc/swaps
        systemctl is-active logrotate.timer
        curl -s -o /dev/null http://169.254.169.254/
        setpriv --reuid 65534 curl -s http://169.254.169.254/ || echo \"others get \$?\""
    contains "$out" "others get 7"
    cmp -n 1048576 "$MEMORIES_TEST_MACHINES/$(machine)/other-disk" /dev/zero
}

node_lives() {
    disk_check=$1
    cloud_seen_as 203.0.113.1
    configure one
    expect 0 memories deploy "$test_dir/node.yaml" --name node
    is_well 1 one
    first_machine=$(machine)
    say "the first boot has formatted the data disk, and no other"

    configure two
    expect 0 memories update node "$test_dir/node.yaml"
    is_well 2 'one two'
    equal "$(machine)" "$first_machine"
    say "the second boot has the data, and the new user data"

    expect 0 memories heal node --node node1
    different "$(machine)" "$first_machine" "the machine was not replaced"
    is_well 1 'one two two'
    say "the successor has the data"
    gone node
}
