#!/bin/sh
# builder.sh - a swarm's builder with a real Docker Engine: its images, jobs and commands; arguments choose among the cases
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"

need_containers
command -v dockerd >/dev/null || skip "dockerd is not installed (apt-get install docker.io)"
unshare --net true || skip "only root may create a network"
. "$srcdir/tests/end_to_end/lib/receiver.sh"

# The engine gets its own network, processes and /run, so it can't meet one of this machine, and nothing outlives it.
SCRIPTS=$builddir/node TEST_DIR=$test_dir unshare --net --mount --pid --kill-child --mount-proc sh -ec '
    mount -t tmpfs none /run
    ip link set lo up
    ip address add 192.0.2.1/32 dev lo
    python3 -B "$@"' sh "$srcdir/tests/end_to_end/shipping/test_builder.py" "$@"
