#!/bin/sh
# postgres.sh - a PostgreSQL cluster of each release, and an application that uses it, keep their behaviour
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/frozen/env.sh"

need etcd patroni pg_ctlcluster psql
replay postgres "$@"
