# shellcheck shell=sh disable=SC2154 # what tests/env.sh, cloud.sh and the test that sources this define
# cloud_booted.sh - nodes on a simulated cloud whose machines boot a systemd and a cloud-init of their own: a consensus, disks, a
# swarm; sourced. The test has a machine_of NODE, which prints the id of that node's machine (tests/simulators/common/machines.py),
# and in $datasource where cloud-init has to have what it knows from

began=$(date +%s)
say() { echo "$(($(date +%s) - began)) s: $*"; }

# in_machine NODE COMMAND…: as root there
in_machine() {
    directory=$MEMORIES_TEST_MACHINES/$(machine_of "$1")
    shift
    first=$(pgrep -f "^systemd-nspawn .*--directory=$directory/root ")
    # Until it has become systemd, the child may still have this machine's files.
    nsenter --target "$(pgrep -P "$first" -x systemd)" --all "$@"
}

# fenced NODE [AGENT]: the metadata service, which tells the node's keys, answers root there and no other account, but also the agent of
# that name, which is installed only now
fenced() {
    asks='/usr/bin/curl -s -m 20 -o /dev/null http://169.254.169.254/' code=0
    # shellcheck disable=SC2086 # a command
    in_machine "$1" $asks
    # shellcheck disable=SC2086 # the same
    in_machine "$1" setpriv --reuid 65534 --regid 65534 --clear-groups $asks || code=$?
    equal "$code" 7 # curl could not connect
    [ -n "${2:-}" ] || return 0
    in_machine "$1" sh -ec "useradd --system $2
        printf '[Service]\nType=oneshot\nUser=$2\nExecStart=$asks\n' >/etc/systemd/system/$2.service
        systemctl daemon-reload
        systemctl start $2"
}

# rotates_logs NODE: its image has no logrotate
rotates_logs() {
    in_machine "$1" systemctl start memories-bootstrap # waits for its end
    in_machine "$1" systemctl --quiet is-active logrotate.timer
    in_machine "$1" sh -ec 'truncate -s 11M /var/log/memories/large.log
        systemctl start logrotate
        [ ! -s /var/log/memories/large.log ]
        rm /var/log/memories/large.log /var/log/memories/large.log.1'
}

# ask BODY PATH [CURL_OPTION…]: node1's etcd, as the deployment's client
ask() {
    body=$1 path=$2
    shift 2
    url=$(pick "$(member_of node1)['address']" "$(status)")
    curl -sS --max-time 60 --cacert "$secrets/ca.crt" --cert "$secrets/client.crt" --key "$secrets/client.key" \
        --connect-to "node1:2379:${url#https://}" "https://node1:2379$path" -d "$body" "$@"
}
is_well() { holds 'd["status"] == "running" and d["leader"] and d["message"].startswith("3 of 3")' status; }

# booted_consensus FILE: of node1 to node3. etcd is installed, finds the others, and keeps what it has over being switched off.
booted_consensus() {
    expect 0 memories deploy "$1" --name group --json
    id=$(pick 'd["deployment_id"]' "$out")
    secrets=$MEMORIES_STATE_DIR/secrets/$id
    say "a consensus of 3"
    booted_well node1 node2 node3
    equal "$(in_machine node1 cloud-id)" "$datasource"
    contains "$(in_machine node2 dpkg-query -W -f '${db:Status-Status}' etcd-server)" installed
    equal "$(in_machine node2 sh -c 'systemctl is-enabled etcd.service || true')" disabled # ours runs instead

    is_well || fail "not well: $(status)"
    colour=Y29sb3Vy green=Z3JlZW4= # in base64
    contains "$(ask "{\"key\":\"$colour\",\"value\":\"$green\"}" /v3/kv/put)" revision
    code=0
    curl -sS --max-time 60 -k "$(pick "$(member_of node1)['address']" "$(status)")/health" >/dev/null 2>&1 || code=$?
    case $code in
    35 | 55 | 56) ;; # hung up on
    *) fail "a client without certificate: curl ended with $code" ;;
    esac
    before=$(pick 'sorted(m["name"] + m["member_id"] for m in d["members"])' "$(status)")
    expect 0 memories stop group
    expect 0 memories start group
    is_well || fail "not well: $(status)"
    equal "$(pick 'sorted(m["name"] + m["member_id"] for m in d["members"])' "$(status)")" "$before"
    contains "$(ask "{\"key\":\"$colour\"}" /v3/kv/range)" "$green"
    booted_well node1 node2 node3

    # The key of a member's former machine is refused only when the member itself is replaced.
    cat "$secrets/nodes/node3.crt" "$secrets/nodes/node3.key" >"$test_dir/old.pem"
    contains "$(ask '{}' /v3/cluster/member/list --cert "$test_dir/old.pem" --key "$test_dir/old.pem")" node3
    expect 0 memories heal group --node node3
    contains "$err" "can use it until you run: memories rotate $id --ca"
    expect 0 memories heal group --node node3 --new-disk
    contains "$(ask "{\"key\":\"$colour\"}" /v3/kv/range)" "$green"
    if ask '{}' /v3/cluster/member/list --cert "$test_dir/old.pem" --key "$test_dir/old.pem"; then fail "the old key works"; fi
    expect 0 memories delete group
    cloud_is state '{}'
    say "it came back from being switched off with what it had"
}

# booted_disks WORDS: a node with a data disk and a swap file, told as many WORDS as make its user data large, and something else
# later, for which it is switched off. $booted_options: more of its configuration; $booted_agent: an agent that it has then (fenced);
# $booted_check: a further check of the node
booted_disks() {
    large=$(seq "$1" | tr '\n' ' ')
    cat >"$test_dir/disks.yaml" <<END_OF_CONFIG
topology: standalone
provider: $cloud_name
config:
  region: $cloud_region
  ${booted_options:-}
  hardware: {cpu: {vcpus: 2}, memory: {ram: 4, swap: 1}, storage: {data_volume: {size: 30}}}
  workload:
    files: [{path: "%d/large", content: "$large"}]
    command: [sh, -c, "echo \$WORD >>%d/words; exec sleep infinity"]
    environment: {WORD: one}
END_OF_CONFIG
    expect 0 memories deploy "$test_dir/disks.yaml" --name disks
    words() { in_machine node1 cat /var/lib/memories/words 2>"$test_dir/err"; }
    said() { [ "$(words)" = "$1" ]; }
    wait_until 60 said one
    equal "$(in_machine node1 cat /var/lib/memories/large)" "$large"
    equal "$(in_machine node1 findmnt -rno FSTYPE,LABEL /var/lib/memories)" "ext4 memories-data"
    [ "$(in_machine node1 df --output=size -BG /var/lib/memories | tail -n 1 | tr -dc 0-9)" -ge 28 ] || fail "not the disk"
    equal "$(($(in_machine node1 stat -c %s /swapfile) >> 20))" 953 # of 10^9 bytes; it can't be used in a container
    rotates_logs node1
    ${booted_check:-:}
    fenced node1 "${booted_agent:-}"
    sed 's/WORD: one/WORD: two/; s/^    command:/    services:\n      - name: other\n        command:/; s/^    environment:/    &/' \
        "$test_dir/disks.yaml" >"$test_dir/told.yaml"
    expect 0 memories update disks "$test_dir/told.yaml"
    wait_until 60 said "one
two"
    equal "$(in_machine node1 systemctl list-unit-files --no-legend 'memories-*' | tr -s ' ')" \
        "memories-bootstrap.service enabled enabled
memories-other.service enabled enabled"
    expect 0 memories delete disks
    cloud_is state '{}'
    say "disks, and what was told anew"
}

# booted_swarm [again]: of 3 managers and 2 workers, which the test has deployed as "swarm"; again: it is switched off and on, too
booted_swarm() {
    id=$(pick 'd["deployment_id"]' "$out")
    say "a swarm of 3 managers and 2 workers"
    booted_well manager-1 manager-2 manager-3 worker-1 worker-2
    all_well() { holds 'd["status"] == "running" and d["message"].startswith("5 of 5")' status && all_run; }
    all_well || fail "not well: $(status) $(services)"
    contains "$(in_machine worker-1 docker --version)" "Docker version" # for `memories exec`
    # shellcheck disable=SC2046 # a list
    answers $(addresses memories-api) || fail "one of $(addresses memories-api) does not answer: $(cat "$test_dir/curl")"
    if [ "${1:-}" = again ]; then
        expect 0 memories stop swarm
        expect 0 memories start swarm
        wait_until 60 all_well
        say "the swarm came back, too"
    fi
    expect 0 memories delete swarm
    cloud_is state '{}'
}
