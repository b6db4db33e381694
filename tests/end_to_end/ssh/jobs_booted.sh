#!/bin/sh
# jobs_booted.sh - jobs and `memories run` under systemd, by way of sshd and sudo
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"

hosts_network "$@"
hosts_start 1
cd "$test_dir"
mkdir app
echo one >app/version
cat >shop.yaml <<'END'
name: shop
topology: standalone
provider: ssh
config:
  hosts: [admin@host1]
  workload:
    directory: app
    build: {command: 'kind=scope; grep "[.]${kind}$" /proc/self/cgroup'} # not the receiver's unit
    environment: {KEY: value}
    services: {main: sleep 600}
    jobs:
      tick: {at: "* * * * *", time_zone: Europe/Berlin, command: cat version}
      long: {at: "0 3 29 2 *", command: sleep 500}
END
job_has() { [ "$(memories status shop --json | jq -r ".jobs[] | select(.name == \"$1\") | $2")" = "$3" ]; }
expect 0 memories deploy shop.yaml

echo "a command has the application's directory, account and variables"
expect 7 memories run shop -- sh -c 'echo "$(cat version) $KEY $1"; exit 7' sh "it's \\ !"
equal "$out" "one value it's \\ !"
memories run shop -- id -un | finds -e '-main$'
equal "$(echo piped | memories run shop -- cat)" piped
screen=$(python3 -c 'import pty; pty.spawn(["memories", "run", "shop", "--", "tty"])' </dev/null)
contains "$screen" /dev/pts/
echo "$screen" | lacks -i 'connection to .* closed'

echo "it ends with its caller"
memories run shop --job long &
wait_until 60 job_has long .state running
kill $!
wait_until 60 job_has long .last.message "was stopped because its caller disconnected"

echo "and when a backup stops the services"
memories run shop --job long &
wait_until 60 job_has long .state running
expect 0 memories backup shop shop.backup
wait_until 60 job_has long .last.message "was stopped because the node's services were stopped"

echo "no command writes to restored data, and the node starts jobs by itself"
memories run shop -- sh -c 'trap "" TERM; echo ready; while sleep 0.1; do touch ~/late; done' >said &
wait_until 60 test -s said
expect 0 memories restore shop shop.backup --yes
expect 0 memories exec shop -- test ! -e late
wait_until 120 job_has tick ".last | .result == \"succeeded\" and .started > \"$(date -u +%FT%TZ)\"" true
memories logs shop --service memories-receiver | finds "job tick: one"

echo "a command does not outlive the deployment"
memories run shop --job long &
wait_until 60 job_has long .state running
expect 0 memories delete shop --yes
expect 1 on_host 1 pgrep -xf "'sleep 500'"
