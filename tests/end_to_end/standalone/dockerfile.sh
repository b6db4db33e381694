#!/bin/sh
# dockerfile.sh - `build: dockerfile` on this machine
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"
for program in podman newuidmap pg_ctlcluster; do command -v $program >/dev/null || skip "$program is not installed"; done
unshare --mount true || skip "only root may mount"
set -- "user: own"
. "$srcdir/tests/end_to_end/lib/dockerfile.sh"
lacks "$test_dir" </proc/self/mounts
