#!/bin/sh
# leak_in_container.sh - a container that takes all memory is killed, dockerd is not, and status says why
#
# A swarm needs two machines. So the site's node gets a Docker Engine in a unit with the name that a swarm's has.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/site.sh"

# hungry [OPTION…]: the image is empty, and runs the machine's Python.
hungry() {
    on_vm "docker run --rm --network none -v /usr:/usr:ro -v /usr/lib64:/lib64:ro -v /usr/lib:/lib:ro $* empty \
        /usr/bin/python3 -c 'held = [b\"x\" * 2**20 for _ in range(2000)]'"
}

unit=$(on_vm 'basename /etc/memories_*')-dockerd.service
on_vm "printf '[Service]\nType=notify\nExecStart=dockerd --bridge none --iptables=false\n' >/etc/systemd/system/$unit"
on_vm "systemctl daemon-reload && systemctl start $unit && tar -c -T /dev/null | docker import - empty"
engine=$(on_vm pidof dockerd)

expect 137 hungry
on_vm dmesg | finds 'Manual OOM execution'
equal "$(on_vm "cat /proc/$engine/oom_score_adj")" -500
expect 137 hungry --memory 50m
equal "$(vm_kills)" "python3 python3"

wait_until 60 knows_machine shop
contains "$told" "killed a process of a container, a container at its own limit for lack of memory"
