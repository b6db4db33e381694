#!/bin/sh
# cut_in_swap.sh - a node finishes a restore at its boot without the operator, and `resume` keeps what it has stored since
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/site.sh"

store 1
expect 0 memories backup shop shop.backup
store 2

setsid "$(command -v memories)" restore shop shop.backup --yes --timeout 10m >restore.log 2>&1 &
restoring=$!
on_vm 'timeout 300 sh -c "until test -e /var/lib/memories_*/data/.memories-restore/boot; do sleep 0.1; done"'
vm_cut_power
kill -KILL -$restoring
wait $restoring || :

vm_boot
wait_until 120 stored
equal "$(stored)" 1
store 3

expect 0 memories resume shop --timeout 10m
equal "$(stored | xargs)" '1 3'
prints_nothing on_vm 'find /etc/systemd/system /var/lib/memories_*/data -maxdepth 2 -name "*restore*"'
