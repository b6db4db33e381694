#!/bin/bash
# data.sh - works on a node's copy of the data: run in the node's data directory, as root or as PostgreSQL's account
#
#     bash -c "$(cat data.sh)" bash STEP PORT
#
#     identify   prints the system identifier and the timeline and place of the log's last record
#     dump       prints all roles and databases, compressed
#     rescue     the same, also if the server does not run
#     measure    prints the size of the data in MiB; ends with 65 if the seed can't be loaded
#     begin      has the launcher begin new data, unless there are some
#     failures   prints "damaged" if the server has met a wrong checksum since the last scan that found none
#     scan       has the server read all pages, and prints "sound" or "damaged"; ends with 65 if that fails otherwise
#     drop_slots drops the standbys' slots that have lost their log
#     log_start  prints the number of the oldest segment of the log, as the last 16 digits of its name
#     log_end    prints timeline and place of the log's last record; "unreadable" if the server can't start for that;
#                "copying" during a clone or a rewind
set -euo pipefail
step=$1 port=$2
unset "${!PG@}"
export LC_ALL=C PGOPTIONS='-c statement_timeout=0 -c role=none'
umask 077

# Root must not write where a service can lay links. In a rootless node, that service's files seem to be root's.
if [ "$EUID" = 0 ]; then
    become=(setpriv --reuid "$(stat -c %u postgres/run)" --regid "$(stat -c %g postgres/run)" --groups "$(stat -c %g .),$(stat -c %g ..)")
    [ ! -O postgres/run ] || [ -O . ] || { echo "postgres/run is not a directory of PostgreSQL's account" >&2 && exit 1; }
    [ ! -O postgres/run ] || become=(unshare --map-user=nobody)
    exec "${become[@]}" bash --norc -c "$BASH_EXECUTION_STRING" bash "$@"
fi
cd postgres
[ ! -s data/PG_VERSION ] || PATH=/usr/lib/postgresql/$(<data/PG_VERSION)/bin:$PATH

# The socket's own path may be too long for an address.
server=(--host=/proc/self/cwd --port="$port" --username=postgres)

# The last segments may be recycled ones, without a record. pg_waldump always ends with an error at the log's end.
last_record() {
    for segment in $(find data/pg_wal/ -maxdepth 1 -name '0*' ! -name '*.*' -printf '%f\n' | sort -r); do
        last=$(pg_waldump "data/pg_wal/$segment" 2>/dev/null | grep -o ' lsn: [0-9A-F/]*' | tail -n 1) || :
        [ -z "$last" ] || { echo "${segment:0:8} ${last##* }" && break; }
    done
}

control() { pg_controldata data | sed -n "s/^$1: *//p"; }

# The server does not count a base backup's single failure in a file. Data that are cloned again have a newer PG_VERSION.
failures() {
    local since=0
    if [ run/damaged -nt data/PG_VERSION ]; then echo damaged && return; fi
    [ ! -s run/scanned ] || since=$(<run/scanned)
    env -C run psql -XAtq "${server[@]}" --no-password --set=since="$since" <<<"SELECT DISTINCT 'damaged'
        FROM pg_catalog.pg_stat_database WHERE checksum_last_failure > pg_catalog.to_timestamp(:'since')"
}

# A base backup is the one way to have a running server check every page. Before version 15 it has to be sent.
scan() {
    local began said target=(--target=blackhole)
    began=$(date +%s.%N)
    [ "$(<data/PG_VERSION)" -ge 15 ] || target=(--pgdata=- --format=tar)
    if said=$(env -C run pg_basebackup "${server[@]}" --username=replicator --no-password "${target[@]}" \
        --wal-method=none --checkpoint=fast --no-manifest 2>&1 >/dev/null); then
        echo "$began" >run/scanned || :
        rm -f run/damaged
        echo sound
    else
        [[ $said =~ 'checksum verification fail'|'Input/output error' ]] || { echo "${said%%$'\n'*}" >&2 && exit 65; }
        touch run/damaged || :
        echo damaged
    fi
}

# PostgreSQL 18 lets no standby use such a slot, not even after a new clone. Patroni makes the slot again.
drop_slots() {
    env -C run psql -XAtq "${server[@]}" --no-password --command="SELECT pg_catalog.pg_drop_replication_slot(slot_name)
        FROM pg_catalog.pg_replication_slots WHERE wal_status = 'lost' AND NOT active AND slot_name ~ '^node[0-9]+\$'"
}

# Patroni's children work where it does.
is_being_copied() {
    for process in /proc/[0-9]*; do
        [ "$process/cwd" -ef run ] && grep -qsx -e pg_rewind -e pg_basebackup "$process/comm" && return
    done
    return 1
}

# has_record PLACE: on any timeline
has_record() {
    for segment in data/pg_wal/????????"$(printf '%08X%08X' "0x${1%/*}" $((0x${1#*/} >> 24)))"; do
        [ -e "$segment" ] && pg_waldump --quiet --path=data/pg_wal --timeline=$((0x${segment: -24:8})) --start="$1" --limit=1 2>/dev/null && return
    done
    return 1
}

# After a copy or a rewind, backup_label names the checkpoint, and the log may yet come from the primary.
can_start() {
    local facts
    facts=$(pg_controldata data 2>&1) && [[ $facts != *'Calculated CRC checksum does not match'* ]] || return
    [ -e data/backup_label ] || has_record "$(control 'Latest checkpoint location')"
}

log_end() {
    if is_being_copied; then echo copying && return; fi
    [ -s data/PG_VERSION ] || return 0
    if env -C run pg_isready --quiet "${server[@]}" || can_start; then last_record; else echo unreadable; fi
}

# dump SOCKET_DIRECTORY
dump() { env -C "$1" pg_dumpall "${server[@]}" --no-password --lock-wait-timeout=300000 | gzip -1; }

remove_copy() {
    pg_ctl stop --silent --pgdata=rescue --mode=immediate 2>/dev/null || :
    rm -rf rescue
}

# Recovery writes, and these data may be the last ones. So a server of our own runs on a copy.
dump_copy() {
    exec 9<.
    flock 9
    remove_copy
    trap remove_copy EXIT
    pg_controldata data >run/control
    mkdir rescue
    tar -C data --exclude=./postmaster.pid --exclude=./standby.signal -c . | tar -C rescue -x
    pg_controldata data | cmp -s - run/control || { echo "PostgreSQL is starting; try again" >&2 && exit 1; }
    echo 'local all all trust' >rescue/pg_hba.conf
    printf '%s\n' "port=$port" "listen_addresses=''" "unix_socket_directories='/proc/self/cwd'" >rescue/postgresql.conf
    grep -E '^max_(locks_per_transaction|prepared_transactions) ' data/postgresql.conf >>rescue/postgresql.conf || :
    pg_ctl start --silent --pgdata=rescue --log=rescue/log --timeout=86400 9<&- >&2 || { tail -n 5 rescue/log >&2 && exit 1; }
    dump rescue
}

case $step in
identify) control 'Database system identifier' && last_record ;;
dump)
    dump run && exit
    [ -z "$(failures)" ] || echo "this node has damaged pages: run the backup again, which then takes a sound standby's copy" >&2
    exit 1
    ;;
failures | scan | drop_slots | log_end) "$step" ;;
log_start) find data/pg_wal/ -maxdepth 1 -name '0*' ! -name '*.*' -printf '%f\n' | cut -c 9- | sort | sed -n 1p ;;
rescue) if env -C run pg_isready --quiet "${server[@]}"; then dump run; else dump_copy; fi ;;
measure)
    [ ! -s refusal ] || { cat refusal >&2 && exit 65; }
    du -sm . 2>/dev/null || : # files come and go
    ;;
begin)
    [ ! -e data/PG_VERSION ] || exit 0
    touch seed
    kill "$(<run/patroni.pid)"
    ;;
esac
