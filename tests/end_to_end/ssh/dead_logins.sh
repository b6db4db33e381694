#!/bin/sh
# dead_logins.sh - a rollback keeps the login that works, and no command waits long for a dead host
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"

hosts_network "$@"
hosts_start 1
cd "$test_dir"
host_install 1 nftables

# write_file LOGIN SECONDS
write_file() {
    cat >job.yaml <<END
topology: standalone
provider: ssh
name: job
config:
  defaults: "1.2"
  hosts: [$1@host1]
  update: {watch_s: 1}
  workload: {command: [sleep, "$2"]}
END
}
runs_with() {
    on_host 1 "pgrep -fx 'sleep $2'" >/dev/null || fail "sleep $2 does not run"
    contains "$(memories export job)" "$1@host1"
}

write_file admin 9001
expect 0 memories deploy job.yaml

echo "a destination that works is rolled back"
write_file root 9002
expect 0 memories update job job.yaml
expect 0 memories rollback job
runs_with admin 9001

echo "a dead one is not"
on_host 1 rm /etc/sudoers.d/admin
expect 0 memories update job job.yaml
expect 0 memories rollback job --timeout 60
contains "$err" "config.hosts is not rolled back"
runs_with root 9001

echo "the host dies"
host_cut_power 1
expect 1 memories heal job --timeout 30
expect 1 timeout 400 memories heal job
contains "$err" "has been unable to reach the machine for 120 s"

echo "an unfinished operation is not awaited longer"
expect 1 memories restart job
expect 1 timeout 400 memories resume job
contains "$err" "has been unable to reach the machine for 120 s"

host_boot 1
expect 0 memories resume job
runs_with root 9001
expect 0 memories delete job
