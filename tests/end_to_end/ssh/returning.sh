#!/bin/sh
# returning.sh - a host that was given up returns: its node is stopped, and deleted only on request
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"

hosts_network "$@"
hosts_start 2
cd "$test_dir"
for number in 1 2; do
    host_install $number nftables
    host_files $number >before$number
done
cat >job.yaml <<'END'
topology: standalone
provider: ssh
name: job
config:
  hosts: [admin@host1, admin@host2]
  workload:
    command: [sleep, "9999"]
    commands: [[sh, -c, "touch /run/begun; while [ -e /run/hold ]; do sleep 0.2; done"]]
END
runs_on() { on_host "$1" "pgrep -fx 'sleep 9999'" >/dev/null; }
rests_on() { on_host "$1" "! pgrep -fx 'sleep 9999'" >/dev/null; }
# A refusal takes less time than silence.
lose() { on_host "$1" 'mv /etc/sudoers.d/admin /root'; }
regain() { on_host "$1" 'mv /root/admin /etc/sudoers.d'; }

echo "a command is killed, and the next one finds the bootstrap still at work"
on_host 1 touch /run/hold
memories deploy job.yaml >/dev/null 2>&1 &
wait_until 60 on_host 1 test -e /run/begun
kill -KILL $!
wait $! || :
memories resume job --verbose >resumed 2>&1 &
wait_until 60 grep -q 'waiting for node/node1' resumed
on_host 1 rm /run/hold
wait $!
finds 'Resumed.*running' <resumed
memories show job --json | finds '"public_ip": *"10.0.0.11"'

echo "heal restarts a program that is halted"
halted=$(on_host 1 "systemctl show --value --property MainPID 'memories*-workload.service'")
on_host 1 kill -STOP "$halted"
expect 0 memories heal job --timeout 300
contains "$err" "restarting: node1"
on_host 1 test ! -e "/proc/$halted"
runs_on 1

echo "its host is given up"
id=$(memories list | grep -o 'standalone-ssh-[0-9-]*')
memories exec job -- sh -c 'echo old >kept'
lose 1
expect 0 memories heal job --node node1 --forget --allow-data-loss
expect 4 memories heal job --forget --allow-data-loss
regain 1

echo "a plan only tells; a change stops the former node, and keeps its data"
expect 0 memories plan job job.yaml
contains "$err" "memories heal $id --forget --allow-data-loss"
runs_on 1
expect 0 memories restart job
contains "$err" "the abandoned machine node/node1 at 10.0.0.11 is stopped"
rests_on 1
runs_on 2
expect 0 memories heal job --allow-data-loss
expect 2 memories heal job --forget
equal "$(on_host 1 'cat /var/lib/memories_*/data/kept')" old

echo "so does the agent"
on_host 1 '/usr/local/lib/memories_*/guest start_node'
wait_until 60 runs_on 1
memories agent >agent.log 2>&1 &
agent=$!
end_agent() { [ -z "$agent" ] || { kill "$agent" && wait "$agent"; } || :; }
at_exit end_agent
wait_until 90 rests_on 1
wait_until 60 sh -c 'memories list | grep -q running'
end_agent
agent=
runs_on 2

echo "it is deleted, also while the present node is away, and its host is a spare again"
lose 2
expect 0 memories heal job --forget --allow-data-loss
host_files 1 | diff before1 -
expect 0 memories heal job --node node1 --forget --allow-data-loss
runs_on 1

echo "a host is cleaned after its deployment is gone"
expect 0 memories delete job --forget
regain 2
expect 0 memories recover "$id" job.yaml --name former --set 'hosts=[host2]'
expect 0 memories delete former
host_files 2 | diff before2 -

echo "the node of another state directory's deployment with the same id is left alone"
on_host 1 'mv /usr/sbin/groupadd /tmp'
expect 1 memories deploy job.yaml --keep-on-failure
on_host 1 'mv /tmp/groupadd /usr/sbin && sed -Ei "s/^(\S+ \S+ \S+) \S+/\1 other/" /var/lib/memories.guests/*/claim'
expect 0 memories delete job
on_host 1 'grep -q other /var/lib/memories.guests/*/claim'
