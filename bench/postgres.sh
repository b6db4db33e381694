#!/bin/sh
# postgres.sh - the topology postgres: pgbench through its balancer beside a bare HAProxy, and how long writes pause
# beside a Patroni that is set up by hand with the same timers
#
#     cd build && [RUNS=3] [RUN_S=5] ../bench/postgres.sh [throughput] [pauses] [pauses_by_hand]
srcdir=${srcdir:-$(dirname "$0")/..}
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/postgres.sh"
PATH=$PATH:/usr/sbin:/sbin
for program in haproxy pgbench curl; do command -v $program >/dev/null || skip "$program is not installed"; done
runs=${RUNS:-3}
hand=$(mktemp -d)
here=127.55.$(($$ % 250)) # with .1 to .3 for the nodes by hand, and .4 for HAProxy

median() { sort -n | awk '{ v[NR] = $1 } END { printf "%.2f (%.2f to %.2f)\n", v[int((NR + 1) / 2)], v[1], v[NR] }'; }
family() { for pid; do echo "$pid" && for child in $(pgrep -P "$pid" || :); do family "$child"; done; done; }

# cut_power FILE… - kills the processes whose ids begin these files, and their descendants
cut_power() {
    pids=$(for file; do [ ! -f "$file" ] || family "$(sed 's/ .*//; q' "$file")"; done)
    # shellcheck disable=SC2086 # words on purpose
    for signal in STOP KILL; do kill -$signal $pids 2>/dev/null || :; done
}
end_processes() { cut_power "$@" && rm -f "$@"; }
end_all_by_hand() { end_processes "$hand"/*.pid "$hand"/*/postmaster.pid; }
clean_up() { end_all_by_hand && rm -rf "$hand"; }
at_exit clean_up

# background NAME COMMAND…
background() {
    name=$1 && shift
    ("$@" >>"$hand/$name.log" 2>&1 & echo $! >"$hand/$name.pid")
}

# start_haproxy - with the sections on its input
start_haproxy() {
    { printf 'defaults\n maxconn 100\n timeout connect 3s\n timeout client 1h\n timeout server 1h\n' && cat; } >"$hand/haproxy.cfg"
    background haproxy haproxy -db -f "$hand/haproxy.cfg"
}

primary_host() { postgres_status db '[m["address"] for m in s["members"] if m["role"] == "primary"][0].split(":")[0]'; }

# ---- Throughput ----

# rate SCRIPT HOST PORT
rate() { pgbench -n -b "$1" -c 8 -T "${RUN_S:-5}" "$url&host=$2&port=$3" | awk '/^tps/ { printf "%s ", $3 }'; }

throughput() {
    primary=$(primary_host) balancer=$(postgres_status db 's["load_balancer"]["address"]')
    gateway_port=$(postgres_status db 's["load_balancer"]["ports"][0]["node_port"]')
    printf 'listen bare\n bind %s.4:15432\n server primary %s:5432\n' $here "$primary" | start_haproxy
    expect 0 pgbench -i -s 8 "$url"
    for script in tpcb-like select-only; do
        for _ in $(seq "$runs"); do
            rate $script $here.4 15432 && rate $script "$primary" "$gateway_port" && rate $script "$balancer" 5432 && echo
        done >"$hand/rates"
        echo "$script, a bare HAProxy: $(awk '{ print $1 }' "$hand/rates" | median) transactions a second"
        echo "$script, a gateway: $(awk '{ print $2 / $1 }' "$hand/rates" | median) of that"
        echo "$script, the balancer: $(awk '{ print $3 / $1 }' "$hand/rates" | median) of that"
    done
    expect 0 pgbench -i -I d "$url"
    end_all_by_hand
}

# ---- Pauses. A cluster is the functions KIND_is_whole, _switchover, _failover and _revive. ----

write_on() { while sleep 0.1; do psql -XAtqc 'INSERT INTO beats DEFAULT VALUES' "$1" 2>/dev/null && date +%s.%N; done; }
beats() { wc -l <"$hand/writer.log"; }
has_beats() { [ "$(beats)" -ge "$1" ]; }

# pause URL COMMAND - the longest time between two commits, each on a new connection
pause() {
    : >"$hand/writer.log"
    background writer write_on "$1"
    wait_until 60 has_beats 3
    $2 >/dev/null
    wait_until 120 has_beats $(($(beats) + 10))
    end_processes "$hand/writer.pid"
    awk 'NR > 1 && $1 - last > most { most = $1 - last } { last = $1 } END { print most }' "$hand/writer.log"
}

# measure_pauses KIND URL
measure_pauses() {
    wait_until 120 psql -Xqc 'CREATE TABLE IF NOT EXISTS beats ()' "$2" 2>/dev/null
    for event in switchover failover; do
        for _ in $(seq "$runs"); do
            wait_until 120 "$1_is_whole"
            pause "$2" "$1_$event"
            [ $event = switchover ] || "$1_revive"
        done >"$hand/pauses"
        echo "$event, $1: $(median <"$hand/pauses") s"
    done
}

deployed_is_whole() { postgres_is db running; }
deployed_switchover() { expect 0 memories action db switchover; }
deployed_failover() { cut_power "$MEMORIES_STATE_DIR"/local/*/nodes/"$(postgres_node db primary)"/lock; }
deployed_revive() { expect 0 memories start db; }
pauses() { measure_pauses deployed "$url"; }

# ---- By hand: without TLS and passwords, behind one HAProxy that checks as often as a gateway ----

unprivileged() {
    cd "$hand" || exit
    [ "$(id -u)" = 0 ] || exec "$@"
    exec setpriv --reuid nobody --regid nogroup --clear-groups "$@"
}

# start_by_hand NUMBER
start_by_hand() {
    cat >"$hand/$1.yml" <<END
scope: hand
name: n$1
restapi: {listen: "$here.$1:18008", connect_address: "$here.$1:18008"}
etcd3: {hosts: ["$here.$1:12379"], use_proxies: true}
watchdog: {mode: "off"}
bootstrap: {dcs: $timers, initdb: [data-checksums]}
postgresql:
  listen: $here.$1:15432
  connect_address: $here.$1:15432
  data_dir: $hand/data$1
  pgpass: $hand/pgpass$1
  bin_dir: $(printf '%s\n' /usr/lib/postgresql/*/bin | tail -n 1)
  use_pg_rewind: true
  basebackup: {checkpoint: fast}
  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
  pg_hba: [host all all 127.0.0.0/8 trust, host replication all 127.0.0.0/8 trust]
  parameters: {unix_socket_directories: "", wal_retrieve_retry_interval: 1s}
END
    chmod a+r "$hand/$1.yml"
    background "etcd$1" etcd --name "n$1" --data-dir "$hand/etcd$1" --pre-vote \
        --listen-client-urls "http://$here.$1:12379" --advertise-client-urls "http://$here.$1:12379" \
        --listen-peer-urls "http://$here.$1:12380" --initial-advertise-peer-urls "http://$here.$1:12380" \
        --initial-cluster "n1=http://$here.1:12380,n2=http://$here.2:12380,n3=http://$here.3:12380"
    background "patroni$1" unprivileged patroni "$1.yml"
}

ask() { curl -fs --noproxy '*' "$@"; }
# number_of ROLE
number_of() { for n in 1 2 3; do ask "http://$here.$n:18008/$1" >/dev/null && echo $n && return; done; }

by_hand_is_whole() { leader=$(number_of primary) && standby=$(number_of sync) && number_of async >/dev/null; }
by_hand_switchover() { ask "http://$here.$leader:18008/switchover" -d "{\"leader\": \"n$leader\", \"candidate\": \"n$standby\"}"; }
by_hand_failover() { end_processes "$hand"/*"$leader.pid" "$hand/data$leader/postmaster.pid"; }
by_hand_revive() { start_by_hand "$leader"; }

pauses_by_hand() {
    timers=$(eval "$(memories env db)" && ask --cacert "$PGSSLROOTCERT" "https://$(primary_host):8008/config")
    expect 0 memories stop db
    [ "$(id -u)" != 0 ] || chown nobody "$hand"
    for number in 1 2 3; do start_by_hand $number; done
    start_haproxy <<END
listen primary
 bind $here.4:15432
 option httpchk GET /primary
 default-server check port 18008 inter 3s fastinter 250ms downinter 500ms rise 1 fall 3 on-marked-down shutdown-sessions
$(for n in 1 2 3; do echo " server n$n $here.$n:15432"; done)
END
    measure_pauses by_hand "postgresql://postgres@$here.4:15432/postgres"
    end_all_by_hand
}

echo '{topology: postgres, provider: local, config: {network: {load_balancer: true}}}' >"$test_dir/db.yaml"
expect 0 memories deploy "$test_dir/db.yaml" --name db
url=$(postgres_url db)
for part in throughput pauses pauses_by_hand; do
    case " ${*:-$part} " in *" $part "*) $part ;; esac
done
