#!/bin/sh
# arm64.sh - a site with HTTPS and PostgreSQL is deployed to an emulated arm64 machine, and returns after a power cut
. "${srcdir:-.}/tests/env.sh"
[ "$MEMORIES_CROSS_ARCHITECTURE" = arm64 ] || skip "no programs for arm64 were built (make install-cross)"
vm_cpu=aarch64
. "$srcdir/tests/vm/shop.sh"

write_project
vm_create
vm_boot
equal "$(on_vm uname -m)" aarch64
expect 0 deploy
serves first
store 1

vm_cut_power
vm_boot
wait_until 120 serves first
equal "$(stored)" 1
expect 0 memories wait shop --timeout 5m
