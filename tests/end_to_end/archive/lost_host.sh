#!/bin/sh
# lost_host.sh [FAULT…] - a site under load, with the archive's defaults, meets faults at random moments.
# agent/sequences.sh draws them by a seed.
#
#     lose      its host's power is cut, and the state directory is thrown away; it comes back on the next host
#     return    the host that was lost last boots again
#     reboot    the power is cut, and comes back
#     delete    all rows are deleted, and `restore --at` undoes that
#     migrate   the same, with a new release and its migration in between
# shellcheck disable=SC2016,SC2086 # for the node's shell; $secrets and $faults are words
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"
. "$srcdir/tests/end_to_end/lib/seaweedfs.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
hosts_network "$@"
need_archive_on_machines
cd "$test_dir" || exit
faults=${*:-migrate lose}
seed=$(echo "$faults" | cksum | cut -c 1-6)
start_seaweedfs
start_archive_bucket 10.0.0.1
hosts_start $(($(echo "$faults" | matching -o lose | wc -l) + 1))
host=1
write_shop 1 'to: "s3://bucket/shop"' 'hosts: [admin@host1]'
expect 0 memories deploy shop.yaml --provider ssh $secrets

# Each order has an upload, which is written first. `acknowledged` gets the time of each commit.
start_load() {
    : >acknowledged
    memories run shop -- sh -c 'cd "$PGHOST/../.." && mkdir -p uploads && while name=$(date +%s.%N); do
        head -c 20000 /dev/urandom >"uploads/$name"
        psql -XAtqc "INSERT INTO orders (item) VALUES ($name) RETURNING item" && sleep 0.05 || exit
    done' >>acknowledged &
    load=$! seed=$((seed + 1))
    wait_until 200 has_commits "$(awk "BEGIN { srand($seed); print 100 + int(300 * rand()) }")"
}
has_commits() { [ "$(wc -l <acknowledged)" -ge "$1" ]; }
end_load() { kill "$load" 2>/dev/null || :; }

# check FAULT MAY_LOSE_S - since $began. What is missing must be the end of what was acknowledged.
check() {
    took=$(($(date +%s) - began))
    sql_of shop 'SELECT item FROM orders' | sort >rows
    among_data shop 'ls uploads' | sort | comm -23 rows - | lacks .
    lost=$(comm -13 rows acknowledged | awk -v last="$(tail -n 1 acknowledged)" 'NR == 1 { s = int(last - $1) + 1 } END { print s + 0 }')
    echo "$1: $lost s lost, done after $took s"
    test "$lost" -le "$2"
    wait_until 120 status_says shop running
}

lose() {
    host_cut_power $host
    began=$(date +%s) host=$((host + 1))
    end_load
    rm -rf "$MEMORIES_STATE_DIR"
    expect 0 memories deploy --from s3://bucket/shop --set "hosts=[admin@host$host]"
    echo "lose: the program ran after $(($(among_data shop 'stat -c %Y started') - began)) s"
    check lose 60
}

reboot() {
    host_cut_power $host
    began=$(date +%s)
    end_load
    end_logins
    host_boot $host
    wait_until 120 sql_of shop 'SELECT 1'
    check reboot 0
}

delete() {
    cp acknowledged before
    moment=$(memories run shop -- psql -XAtq -c 'SELECT clock_timestamp()' -c 'DELETE FROM orders')
    end_load
    if [ "$1" = migrate ]; then
        write_shop 2 'to: "s3://bucket/shop"' "hosts: [admin@host$host]"
        expect 0 memories update shop shop.yaml
    fi
    mv before acknowledged
    began=$(date +%s)
    expect 0 memories restore shop --at "$moment" --yes
    check "$1" 0
}

for fault in $faults; do
    [ "$fault" = return ] || start_load
    case $fault in
    return)
        host_boot $((host - 1))
        wait_until 120 on_host $((host - 1)) 'grep -q "no longer writes to the archive" /etc/memories*/archive/status.json'
        ;;
    delete | migrate) delete "$fault" ;;
    *) $fault ;;
    esac
done
