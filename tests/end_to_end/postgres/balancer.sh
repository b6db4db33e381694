#!/bin/sh
# balancer.sh - one address leads to the primary, after a switchover, on a new node, and when the primary's node is dead
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"
command -v haproxy >/dev/null || skip "haproxy is not installed"

echo '{topology: postgres, provider: local, config: {network: {load_balancer: true, operators: [192.0.2.0/24]}}}' \
    >"$test_dir/db.yaml"
expect 0 memories deploy "$test_dir/db.yaml" --name db
address=$(postgres_status db 's["load_balancer"]["address"]')
contains "$out" "$address:5432"
url=$(postgres_url db)
contains "$url" "@$address:5432/app?"

# As a driver that knows nothing of standbys.
sql() { psql -XAtq -v ON_ERROR_STOP=1 -c "$1" "$url&target_session_attrs=any"; }
# write STEP - six connections in a row, so that each gateway has its turn. Right after a change some may fail.
write() { wait_until 20 write_six "$1"; }
write_six() { for n in 1 2 3 4 5 6; do sql "INSERT INTO notes VALUES ('$1 $n') ON CONFLICT DO NOTHING" || return; done; }

sql 'CREATE TABLE notes (step text PRIMARY KEY)'
write deployed
equal "$(eval "$(memories env db)"; psql -XAtc 'SELECT count(*) FROM notes')" 6

former=$(postgres_node db primary)
expect 0 memories action db switchover
wait_until 20 postgres_primary_is_not db "$former"
write switched
# No gateway stands between this balancer and a known primary.
nodes=$(postgres_status db '" ".join(m["address"] for m in s["members"])')
is_direct() { client=$(sql 'SELECT inet_client_addr()') && echo "$nodes 127.0.0.1:" | lacks -F "$client:"; }
wait_until 20 is_direct

expect 0 memories update db --set postgres.nodes=4
echo "$err" | lacks "is transferring leadership\|switching the primary" || fail "new routes have moved the primary: $err"
expect 0 memories action db switchover to=node4
write scaled
equal "$(postgres_url db)" "$url"

kill -9 "$(cut -d ' ' -f 1 "$MEMORIES_STATE_DIR"/local/*/nodes/node4/lock)"
has_failed_over() { postgres_node db primary | finds 'node[123]'; }
wait_until 90 has_failed_over
write failed-over
equal "$(sql 'SELECT count(*) FROM notes')" 24

echo '{topology: standalone, provider: local, config: {uses: [{name: db, database: app}], update: {watch_s: 0},
    workload: {command: [sleep, infinity]}}}' >"$test_dir/app.yaml"
expect 0 memories deploy "$test_dir/app.yaml" --name app
expect 0 memories run app -- psql -XAtc 'SELECT count(*) FROM notes'
equal "$out" 24
expect 0 memories delete db --allow-data-loss
contains "$err" "app still uses this deployment"
expect 0 memories delete app
