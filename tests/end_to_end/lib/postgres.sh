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
# postgres_primary_is_not ID NODE - whether there is a primary, and it is another node
postgres_primary_is_not() { postgres_node "$1" primary | finds -vx -e "$2" -e ' *'; }
postgres_is() { [ "$(postgres_status "$1" 's["status"]')" = "$2" ]; }
# postgres_is_settled ID - whether all nodes are healthy, and one of them is the synchronous standby
postgres_is_settled() {
    [ "$(postgres_status "$1" 's["status"] + str(sum(m["role"] == "sync-standby" for m in s["members"]))')" = running1 ]
}

# postgres_output ID NODE NAME
postgres_output() {
    memories show "$1" --json | python3 -c 'import json, sys
print(next(r for r in json.load(sys.stdin)["resources"] if r["key"] == "node/" + sys.argv[1])["outputs"][sys.argv[2]])' "$2" "$3"
}

# postgres_kill_node ID NODE - on local: its supervisor and all below it, before any of them can react
postgres_kill_node() {
    /usr/bin/python3 - "$(dirname "$(postgres_output "$1" "$2" data_directory)")" <<'EOF'
import contextlib, psutil, sys
supervisors = [process for process in psutil.process_iter(["name", "cmdline"])
               if process.info["name"] == "memories-node" and sys.argv[1] in (process.info["cmdline"] or [])]
assert supervisors
for act in psutil.Process.suspend, psutil.Process.kill:
    for process in supervisors + [child for parent in supervisors for child in parent.children(recursive=True)]:
        with contextlib.suppress(psutil.NoSuchProcess):
            act(process)
EOF
}

# ---- Load: see postgres/writers.py ----

writers() { /usr/bin/python3 "$srcdir/tests/end_to_end/postgres/writers.py" "$@"; }

# writers_start ID
writers_start() {
    postgres_url "$1" >"$test_dir/url"
    : >"$test_dir/commits"
    /usr/bin/python3 "$srcdir/tests/end_to_end/postgres/writers.py" write "$test_dir" &
    writers_pid=$!
    writers_await url
}

# writers_await [url|node] - until more commits of such clients have been acknowledged
writers_await() { wait_until 60 writers_have "${1:-url}" $(($(writers_count "${1:-url}") + 50)); }
writers_have() { [ "$(writers_count "$1")" -ge "$2" ]; }
writers_count() { matching -c " $1 " "$test_dir/commits"; }

# writers_check WHAT [PAUSE_MAX_S] - stops them, prints their counts, and fails unless all is well
writers_check() {
    writers_await url
    writers_stop
    writers check "$test_dir" "$@"
}

writers_stop() {
    [ -z "$writers_pid" ] || { kill "$writers_pid" && wait "$writers_pid"; } || :
    writers_pid=
}
writers_pid=
at_exit writers_stop
