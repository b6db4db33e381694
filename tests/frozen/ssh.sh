#!/bin/sh
# ssh.sh - deployments of each release on booted hosts keep their open ports and their jobs' rights
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/frozen/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"

need etcdctl
hosts_network "$@"
hosts_start 1
replay ssh "$@"
