#!/bin/sh
# postgis.sh - an application creates and drops topologies of PostGIS, also after a restore
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/postgres_newer.sh"
has_postgis() { ls /usr/share/postgresql/*/extension/postgis_topology.control >/dev/null 2>&1; }
[ $# -eq 0 ] || has_postgis || with_newer_postgresql "$@"
. "$srcdir/tests/end_to_end/lib/either_postgres.sh"

deploy_db 'extensions: [postgis, postgis_topology]'
equal "$(sql "SELECT topology.CreateTopology('roads')")" 1
expect 0 memories backup db db.backup
echo "$err" | lacks 'a restore '
echo "$err" | lacks 'the requirements for restoring '
expect 0 memories restore db db.backup --yes
equal "$(sql "SELECT topology.CreateTopology('rivers')")" 2
sql "SELECT topology.DropTopology('roads')"
equal "$(sql 'SELECT name FROM topology.topology')" rivers
