#!/bin/sh
# full_disk_booted.sh - a machine whose disk is full boots, accepts logins, and applies new user data; twice in a row
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/cloud_booted.sh"

cloud_booted_machines
start_aws
cd "$test_dir"

machine_of() { aws_ask "state['instance'][0]['id']"; }
says() { [ "$(in_machine node1 cat /run/word 2>/dev/null)" = "$1" ]; }
has_booted() { in_machine node1 systemctl --quiet is-active memories-bootstrap; }

# The machines' disks are in a tmpfs. systemd-nspawn would end if its console was there too.
fill_disk() {
    ln -sf "$test_dir/console" "$MEMORIES_TEST_MACHINES/$(machine_of)/console"
    used_kib=$(df --output=used -k "$MEMORIES_TEST_MACHINES" | tail -n 1)
    mount -o "remount,size=$((used_kib + 1024))k" "$MEMORIES_TEST_MACHINES"
    cat /dev/zero >>"$MEMORIES_TEST_MACHINES/filler" 2>/dev/null || :
}

# configure WORD FILE_BYTES
configure() {
    cat >full.yaml <<END
topology: standalone
provider: aws
config:
  region: $cloud_region
  hardware: {storage: {keep_data: false}}
  workload:
    user: root
    files: [{path: "%c/word", content: "$1$(printf "%$2s" '')"}]
    command: [sh, -c, "xargs <%c/word >/run/word; exec sleep infinity"]
END
}

show_logs() { [ "$test_status" = 0 ] || tail -v -n 30 console; }
at_exit show_logs

configure first 1
expect 0 memories deploy full.yaml --name full
wait_until 60 says first

expect 0 memories stop full
fill_disk
expect 0 memories start full
wait_until 15 says first
wait_until 15 has_booted

expect 0 memories stop full
fill_disk
configure second 20000
expect 0 memories update full full.yaml
expect 0 memories start full
wait_until 15 says second
wait_until 15 has_booted
in_machine node1 test -s /etc/sudoers.d/memories_login

mount -o remount,size=50% "$MEMORIES_TEST_MACHINES"
expect 0 memories delete full
