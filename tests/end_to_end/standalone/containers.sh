#!/bin/sh
# containers.sh - a Dockerfile and a ready image in containers on this machine
. "${srcdir:-.}/tests/env.sh"
[ -n "${MEMORIES_TEST_ALONE:-}" ] || [ "$(id -u)" -ne 0 ] || { with_loopback_only bash "$0"; exit; }
. "$srcdir/tests/end_to_end/lib/application.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
need_containers
command -v pg_ctlcluster >/dev/null || skip "PostgreSQL is not installed"

. "$srcdir/tests/end_to_end/lib/containers.sh"
lacks "$test_dir/state" </proc/self/mounts
