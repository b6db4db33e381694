#!/bin/sh
# site.sh - a site of each release keeps its answers, its database and its backups
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/frozen/env.sh"

need psql pg_ctlcluster openssl pgbackrest restic
replay site "$@"
