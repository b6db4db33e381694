#!/bin/sh
# day.sh [SEED [FAULT...]] - the agent brings four deployments through a day of faults (day/day.py)
#
# The day has a network and a disk of its own. The seed chooses the faults' order, times and victims, and when the agent
# is killed. With names of day/faults.py only these happen, one after the other.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"

command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
can_isolate || skip "nodes can't have namespaces here: $why_not"
case $#:$* in [01]:* | *swarm_*) need_swarm ;; esac
cloud_alone "$@"

. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/inbox.sh"
start_aws
# It is outside of $test_dir, which is removed at the end, and goes with the namespace.
disk=$TMPDIR/disk
mkdir "$disk"
mount -t tmpfs -o size=2g,mode=700 memories "$disk"
MEMORIES_STATE_DIR=$disk/state

export test_dir disk agent_log inbox inbox_url cloud_url
python3 -B "$srcdir/tests/end_to_end/agent/day/day.py" "$@"
