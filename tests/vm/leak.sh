#!/bin/sh
# leak.sh - a service that leaks memory is killed and started again; the gateway and the database are not, and status says why
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/site.sh"

essentials() { on_vm 'pgrep -x haproxy; pgrep -ox postgres'; }
has_restarted() { answer=$(visit 2>/dev/null) && [ "$answer" != "$leaking" ]; }

before=$(essentials)
leaking=$(visit /leak)
wait_until 60 has_restarted
equal "$(vm_kills)" python3
equal "$(essentials)" "$before"

expect 0 memories wait shop --timeout 2m
wait_until 60 knows_machine shop
contains "$told" "killed a process of web for lack of memory"

echo "a quick leak beside a small command, whose end frees too little"
memories run shop -- sh -c 'echo begun; sleep 600; sleep 600' >command.log 2>&1 &
command=$!
wait_until 60 grep -q begun command.log
leaking=$(visit)
visit '/{leak,leak,leak,leak,leak}' >/dev/null
wait_until 30 has_restarted
expect 137 wait $command
equal "$(essentials)" "$before"

echo "a boot does not hide the kills"
on_vm journalctl --sync
vm_cut_power
vm_boot
wait_until 120 serves first
wait_until 60 knows_machine shop
contains "$told" "killed a process of web for lack of memory"
