#!/bin/sh
# postgres_speed.sh - pgbench on an application's node: through the one host of `uses` beside a direct connection, and
# with memories' settings beside PostgreSQL's own with a quarter of the memory as shared_buffers
#
#     cd build && [RUNS=5] [RUN_S=6] [SCALE=10] [CLIENTS=8] ../bench/postgres_speed.sh
#
# A change of shared_buffers restarts the nodes. So there are two clusters that differ only in settings, and take turns.
srcdir=${srcdir:-$(dirname "$0")/..}
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"
. "$srcdir/tests/end_to_end/lib/uses.sh"
for program in haproxy pgbench; do command -v $program >/dev/null || skip "$program is not installed"; done
cd "$test_dir"

median() { sort -n | awk '{ v[NR] = $1 } END { printf "%.2f (%.2f to %.2f)\n", v[int((NR + 1) / 2)], v[1], v[NR] }'; }

# set_up NAME PARAMETERS - a cluster, and its application NAME-user
set_up() {
    echo "{name: $1, topology: postgres, provider: local, config: {postgres: {parameters: $2}}}" >db.yaml
    echo "{name: $1-user, topology: standalone, provider: local,
           config: {uses: [$1], workload: {command: [sleep, infinity]}}}" >user.yaml
    expect 0 memories deploy db.yaml
    expect 0 memories deploy user.yaml
    expect 0 memories run "$1-user" -- pgbench -i -I dtGvp -s "${SCALE:-10}"
    wait_until 60 postgres_is_settled "$1"
}

# What memories has tuned, with PostgreSQL's own values. The settings for replication and safety stay.
stock_parameters() {
    sql_of ours-user "SELECT jsonb_object_agg(name, boot_val) || '{\"shared_buffers\": \"$(
        awk '/^MemTotal/ { print int($2 / 4096) }' /proc/meminfo)MB\"}' FROM pg_settings
        WHERE source IN ('configuration file', 'command line') AND setting <> boot_val AND name <> 'max_worker_processes'
            AND (category ~ '^(Resource Usage|Query Tuning|Autovacuum)|Checkpoints' OR name ~ '^wal_(buffers|compression)')
            OR name = 'shared_buffers'"
}

# rate NAME [OPTION…]
rate() {
    user=$1-user && shift
    memories run "$user" -- pgbench -n -c "${CLIENTS:-8}" -T "${RUN_S:-6}" "$@" </dev/null | awk '/^tps/ { print $3 }'
}

direct_rate() {
    primary=$(postgres_status "$1" 'next(m["address"] for m in s["members"] if m["role"] == "primary")')
    rate "$1" -h "${primary%:*}" -p "${primary##*:}"
}
routed() { rate ours >>routed; }
direct() { direct_rate ours >>direct; }
stock() { direct_rate stock >>stock; }
ratio() { paste "$1" "$2" | awk '{ print $1 / $2 }' | median; }

set_up ours '{}'
parameters=$(stock_parameters)
echo "memories' shared_buffers: $(sql_of ours-user 'SHOW shared_buffers'); stock: $parameters"
set_up stock "$parameters"
for name in ours stock; do direct_rate $name >/dev/null; done # fills the buffers
for run in $(seq "${RUNS:-5}"); do
    case $((run % 2)) in 1) turns='routed direct stock' ;; *) turns='stock direct routed' ;; esac
    for turn in $turns; do $turn; done
done
for turn in routed direct stock; do echo "$turn: $(median <$turn) transactions a second"; done
echo "the one host: $(ratio routed direct) of a direct connection"
echo "memories' settings: $(ratio direct stock) of the stock ones with a quarter of the memory"
