#!/bin/sh
# frozen.sh - a node is stopped and deleted while the freezer of cgroup v1 holds a process, as it does for `docker pause`
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
can_isolate || skip "$why_not"
freezer=/sys/fs/cgroup/freezer
[ -w $freezer/cgroup.procs ] || skip "there is no freezer of cgroup v1"

cat >"$test_dir/one.yaml" <<END
topology: standalone
name: one
config:
  isolation: namespace
  workload: {command: [sleep, "100000.$$"]}
END

paused=$test_dir/none
thaw() { [ ! -d "$paused" ] || echo THAWED >"$paused/freezer.state"; }
at_exit thaw
freeze_workload() {
    pid=$(pgrep -fx "sleep 100000.$$")
    paused=$freezer$(sed -n 's/^[0-9]*:freezer://p' "/proc/$pid/cgroup")/paused
    contains "$paused" /node1/
    mkdir "$paused"
    echo "$pid" >"$paused/cgroup.procs"
    echo FROZEN >"$paused/freezer.state"
    wait_until 10 grep -q FROZEN "$paused/freezer.state"
}

expect 0 memories deploy "$test_dir/one.yaml"
machine_names one >"$test_dir/names"
freeze_workload
expect 0 memories stop one
expect 0 memories start one
freeze_workload
expect 0 memories delete one
machine_is_clean "$test_dir/names"
