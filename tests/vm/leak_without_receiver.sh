#!/bin/sh
# leak_without_receiver.sh - a node that ships nothing has a memory guard too, which ends with the node
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/site.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"

guards() { on_vm "systemctl list-units --plain --no-legend 'memories*.memory.service'"; }
has_killed() { [ -n "$(vm_kills)" ]; }

expect 0 memories stop shop
cat >plain.yaml <<'END'
topology: standalone
provider: ssh
config:
  hosts: [server]
  workload:
    command: [sh, -c, 'until test -e %d/leak; do sleep 1; done; rm %d/leak; python3 -c "$LEAK"; exec sleep infinity']
    environment: {LEAK: "held = [b'x' * 2**20 for _ in range(2000)]"}
END
expect 0 memories deploy plain.yaml --name plain --timeout 10m
guards | finds running

on_vm 'for data in /var/lib/memories_*/data; do touch $data/leak; done'
wait_until 30 has_killed
equal "$(vm_kills)" python3
on_vm dmesg | finds 'Manual OOM execution'
wait_until 60 knows_machine plain
contains "$told" "for lack of memory"

echo "the agent reports the kill, and only for its deployment"
agent_start
wait_until 60 events_have plain "killed a process of workload for lack of memory"
agent_stop
equal "$(count_events shop "lack of memory")" 0

expect 0 memories delete plain --yes
prints_nothing guards
