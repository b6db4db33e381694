#!/bin/sh
# leak_in_swarm.sh - a container that takes all memory is killed, dockerd is not, and status says why
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/machine.sh"
cd "$test_dir"

docker() { memories exec swarm --node manager-1 -- docker "$@"; }
# hungry [OPTION…]: the image is empty, and runs the machine's Python.
hungry() {
    docker run --rm --network none -v /usr:/usr:ro -v /usr/lib64:/lib64:ro -v /usr/lib:/lib:ro "$@" empty \
        /usr/bin/python3 -c "held = [b'x' * 2**20 for _ in range(2000)]"
}

echo '{topology: swarmed, provider: ssh, config: {hosts: [server], swarm: {manager_nodes: 1, worker_nodes: 0}}}' >swarm.yaml
vm_create
vm_boot
expect 0 memories deploy swarm.yaml --name swarm --timeout 20m
on_vm tar -cf /tmp/empty.tar -T /dev/null
docker import /tmp/empty.tar empty
engine=$(on_vm pidof dockerd)

expect 137 hungry
on_vm dmesg | finds 'global_oom.*task=python3'
equal "$(on_vm "cat /proc/$engine/oom_score_adj")" -500
expect 137 hungry --memory 50m
equal "$(vm_kills)" "python3 python3"

wait_until 60 knows_machine swarm
contains "$told" "killed a process of a container, a container at its own limit for lack of memory"
