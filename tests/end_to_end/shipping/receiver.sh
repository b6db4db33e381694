#!/bin/sh
# receiver.sh - the receiver as a node gets it, over TLS on loopback, with real programs; arguments choose among the cases
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/receiver.sh"

# With mounts of their own, the cases can have a small disk, and what a node writes below /run stays out of this machine.
if unshare -m true 2>/dev/null; then
    set -- env OWN_MOUNTS=1 unshare -m sh -c 'mount -t tmpfs -o mode=755 run /run && exec "$@"' sh \
        python3 -B "$srcdir/tests/end_to_end/shipping/test_receiver.py" "$@"
else
    set -- python3 -B "$srcdir/tests/end_to_end/shipping/test_receiver.py" "$@"
fi
SCRIPTS=$builddir/node TEST_DIR=$test_dir "$@"
