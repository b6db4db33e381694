#!/bin/sh
# containers.sh - a Dockerfile and a ready image in containers on this machine
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
containers_alone
. "$srcdir/tests/end_to_end/lib/application.sh"
command -v pg_ctlcluster >/dev/null || skip "PostgreSQL is not installed"

. "$srcdir/tests/end_to_end/lib/containers.sh"
lacks "$test_dir/state" </proc/self/mounts
