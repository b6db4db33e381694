#!/bin/sh
# database_tcp.sh - `database_url: tcp` opens a port of loopback to the role `app` with the node's password, and keeps the socket
# shellcheck disable=SC2016 # for the node's shell
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"
command -v pg_ctlcluster >/dev/null || skip "postgresql is not installed"
[ "$(id -u)" != 0 ] || unshare --mount true || skip "root may not mount"

url_of() { memories run "$1" -- printenv DATABASE_URL; }
ask() { psql -XAtw "$1" -c "SELECT n, user, current_setting('listen_addresses') FROM marks"; }
# refuses URL PART
refuses() {
    expect 2 ask "$1"
    contains "$err" "$2"
}

configure "database: postgresql" "command: sleep 600" 'release: psql "$DATABASE_URL" -c "CREATE TABLE IF NOT EXISTS marks AS SELECT 7 n"'
expect 0 memories deploy a.yaml
expect 0 memories update a --set workload.database_url=tcp
url=$(url_of a)
password=$(echo "$url" | sed -n 's|^postgresql://app:\([0-9a-f]\{48\}\)@127\.0\.0\.1:[0-9]*/app$|\1|p')
equal "$(ask "$url")" '7|app|127.0.0.1'
equal "$(memories run a -- psql -XAtc 'SELECT n, inet_server_addr() FROM marks')" '7|'
refuses "postgresql://app@${url#*@}" 'no password supplied'
refuses "postgresql://postgres:$password@${url#*@}" 'no pg_hba.conf entry'
{ memories logs a && memories show a --json; } | lacks "$password"

echo "a copy has a port and a password of its own"
expect 0 memories backup a a.backup
expect 0 memories deploy --from a.backup --name copy
other=$(url_of copy)
equal "$(ask "$other")" '7|app|127.0.0.1'
refuses "${url%@*}@${other#*@}" 'password authentication failed'

echo "without the key, the port is closed"
expect 0 memories update a a.yaml
refuses "$url" 'Connection refused'
equal "$(memories run a -- sh -c 'psql "$DATABASE_URL" -XAtc "TABLE marks"')" 7
