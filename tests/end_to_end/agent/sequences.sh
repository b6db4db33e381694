#!/bin/sh
# sequences.sh [--jobs N] [--logs DIRECTORY] [--list] [SEED | FIRST-LAST | SUBJECT:STEP,STEP...]...
#
# Whatever faults come, the agent destroys no write that has outlived them, and tells each outage (sequences/oracle.py).
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"

PATH=$PATH:/usr/sbin:/sbin
for program in etcd etcdctl haproxy mkfs.ext4 fsfreeze; do
    command -v $program >/dev/null || skip "$program is not installed (apt-get install etcd-server etcd-client haproxy e2fsprogs)"
done
need_swarm
losetup --find >/dev/null 2>&1 || skip "there is no loop device"

[ $# -gt 0 ] || set -- 54 15 3-14 16-19 21 24 25 27-38 116 165
export test_dir
PYTHONPATH=$srcdir/tests/end_to_end/agent/day python3 -B "$srcdir/tests/end_to_end/agent/sequences/search.py" "$@"
