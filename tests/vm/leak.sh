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
