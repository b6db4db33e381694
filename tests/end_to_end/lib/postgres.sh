# shellcheck shell=sh disable=SC2154 # $test_dir and $srcdir: of tests/env.sh
# postgres.sh - deployments of the topology postgres, and clients that write to them; sourced after tests/env.sh

for program in etcd patroni pg_ctlcluster psql; do
    command -v $program >/dev/null || skip "$program is not installed (apt-get install etcd-server patroni postgresql)"
done

# postgres_sql ID STATEMENT - as an application does, by DATABASE_URL alone
postgres_sql() { psql -XAtq -v ON_ERROR_STOP=1 -c "$2" "$(postgres_url "$1")"; }
postgres_url() (eval "$(memories env "$1")" && printf '%s\n' "$DATABASE_URL")

# postgres_status ID EXPRESSION - Python, of the status `s`
postgres_status() {
    { memories status "$1" --json || :; } | python3 -c 'import json, sys
print(eval(sys.argv[1], {"s": json.load(sys.stdin)}))' "$2"
}
# postgres_node ID ROLE - the nodes that are primary, sync-standby or standby
postgres_node() { postgres_status "$1" "' '.join(m['name'] for m in s['members'] if m['role'] == '$2')"; }
postgres_is() { [ "$(postgres_status "$1" 's["status"]')" = "$2" ]; }

# ---- Load: see postgres/writers.py ----

writers() { /usr/bin/python3 "$srcdir/tests/end_to_end/postgres/writers.py" "$@"; }

# writers_start ID
writers_start() {
    postgres_url "$1" >"$test_dir/url"
    : >"$test_dir/commits"
    /usr/bin/python3 "$srcdir/tests/end_to_end/postgres/writers.py" write "$test_dir" &
    writers_pid=$!
    writers_await
}

# writers_await - until more commits have been acknowledged
writers_await() { wait_until 60 writers_have $(($(writers_count) + 50)); }
writers_have() { [ "$(writers_count)" -ge "$1" ]; }
writers_count() { matching -c " url " "$test_dir/commits"; }

# writers_check WHAT - stops them, prints their counts, and fails unless all is well
writers_check() {
    writers_await
    writers_stop
    writers check "$test_dir" "$1"
}

writers_stop() {
    [ -z "$writers_pid" ] || { kill "$writers_pid" && wait "$writers_pid"; } || :
    writers_pid=
}
writers_pid=
at_exit writers_stop
