#!/bin/sh
# containers_booted.sh - a Dockerfile and a ready image in containers under systemd
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"

hosts_network "$@"
grep -qx "Package: slirp4netns" "$MEMORIES_MACHINE_ROOT/srv/packages/Packages" ||
    skip "the root file system was made without --package slirp4netns"
hosts_start 1
. "$srcdir/tests/end_to_end/lib/application.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
need_containers
provider=ssh provider_keys="hosts: [admin@host1]"

. "$srcdir/tests/end_to_end/lib/containers.sh"
expect 1 on_host 1 pgrep -x "'podman|catatonit|slirp4netns'"
expect 1 on_host 1 pgrep --uid 2001000000,2001001234
