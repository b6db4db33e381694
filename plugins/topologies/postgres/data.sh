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
set -euo pipefail
step=$1 port=$2
unset "${!PG@}"
export LC_ALL=C PGOPTIONS='-c statement_timeout=0 -c role=none'
umask 077

# Root must not write where a service can lay links. In a rootless node, that service's files seem to be root's.
if [ "$EUID" = 0 ]; then
    become=(setpriv --reuid "$(stat -c %u postgres/run)" --regid "$(stat -c %g postgres/run)" --groups "$(stat -c %g .),$(stat -c %g ..)")
    [ ! -O postgres/run ] || become=(unshare --map-user=nobody)
    exec "${become[@]}" bash --norc -c "$BASH_EXECUTION_STRING" bash "$@"
fi
cd postgres
[ ! -s data/PG_VERSION ] || PATH=/usr/lib/postgresql/$(<data/PG_VERSION)/bin:$PATH

# The socket's own path may be too long for an address.
server=(--host=/proc/self/cwd --port="$port" --username=postgres)

# The last segments may be recycled ones, without a record. pg_waldump always ends with an error at the log's end.
identify() {
    pg_controldata data | sed -n 's/^Database system identifier: *//p'
    for segment in $(find data/pg_wal/ -maxdepth 1 -name '0*' ! -name '*.*' -printf '%f\n' | sort -r); do
        last=$(pg_waldump "data/pg_wal/$segment" 2>/dev/null | grep -o ' lsn: [0-9A-F/]*' | tail -n 1) || :
        [ -z "$last" ] || { echo "${segment:0:8} ${last##* }" && break; }
    done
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
identify) identify ;;
dump) dump run ;;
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
