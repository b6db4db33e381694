#!/bin/sh
# cuts_in_deploy.sh - a deployment that a power cut interrupts can be completed, and one that has succeeded returns by itself
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/shop.sh"
. "$srcdir/tests/vm/cuts.sh"

cut_deploy() {
    rm -rf "$MEMORIES_STATE_DIR"
    vm_cut_power
    vm_create
    vm_boot
    cut_during deploy --keep-on-failure

    [ "$cut_code" = 0 ] || expect 0 memories resume shop --timeout 20m
    wait_until 60 serves first
    equal "$(visit /built)" first
    wait_until 60 store 1
    expect 0 memories wait shop --timeout 5m
}

write_project
each_cut cut_deploy
