#!/bin/sh
# forwarders_postgres.sh - psql finds the primary through forwarders, also if the first node is down
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"

command -v psql >/dev/null || skip "psql is not installed (apt-get install postgresql-client)"
hosts_network "$@"
hosts_start 3
cd "$test_dir"
echo '{topology: postgres, provider: ssh, name: db, config: {hosts: [admin@host1, host2, host3]}}' >db.yaml
expect 0 memories deploy db.yaml

echo "another port is used while a local server has 5432"
python3 -c 'import signal, socket; server = socket.create_server(("", 5432)); signal.pause()' &
local_server=$!
wait_until 30 sh -c 'ss -Hltn sport = 5432 | grep .'
eval "$(memories env db)"
kill $local_server
wait $local_server || :
equal "$PGPORT" 15432
wait_until 60 psql -c 'create table notes (note text)'

echo "otherwise the port stays, and large transfers pass in both directions"
eval "$(memories env db)"
equal "$PGPORT $PGSSLMODE" "5432 verify-ca"
wait_until 60 psql "$DATABASE_URL" -c 'select 1'
seq -f %0500g 10000 >rows
psql -c 'copy notes from stdin' <rows
equal "$(psql -Atc 'select note from notes order by note' | cksum)" "$(cksum <rows)"

echo "the user's own forwarding works beside them"
ssh -fNM -S own -o ExitOnForwardFailure=yes -L 5432:10.0.0.12:5432 host2
equal "$(PGTARGETSESSIONATTRS=any psql -h 127.0.0.1 -Atc 'select inet_server_addr()')" 10.0.0.12
ssh -S own -O exit host2

echo "the same variables work after the first node has stopped"
on_host 1 "systemctl stop 'memories_*-*.service'"
wait_until 120 psql -c "insert into notes values ('later')"
different "$(psql -Atc 'select inet_server_addr()')" 10.0.0.11 "the first node still answers"

expect 0 memories delete db --yes
equal "$(ss -Hltn)" ""
