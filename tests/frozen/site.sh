#!/bin/sh
# site.sh - a site of each release keeps its answers, its database and its backups
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/frozen/env.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"

need psql pg_ctlcluster openssl pgbackrest restic
need_containers

(cd "$test_dir" && shell_image files.tar)
own_podman import --quiet "$test_dir/files.tar" shell >/dev/null
own_podman save --quiet --output "$test_dir/shell.tar" shell

replay site "$@"
