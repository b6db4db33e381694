#!/bin/sh
# only_login_postgres.sh - PostgreSQL needs nothing but ssh
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/only_login.sh"

try_client() { psql -c 'select 1'; }
try_cluster postgres 'network: {load_balancer: true}' 5432 22
