#!/bin/sh
# power_cut_in_update.sh - what a command has written is on the disk before that command counts as done
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/site.sh"

change_site second
echo 'test -e /run/was-cut || { echo migrating; sleep 600; }' >app/migrate.sh
configure 'commands: [[sh, -c, "seq 1000 >/var/tmp/made"]]'
memories update shop shop.yaml --timeout 10m >updating 2>&1 &
updating=$!
wait_until 120 finds "running the release command" updating

vm_cut_power
kill -KILL $updating
wait $updating || :
vm_boot
equal "$(on_vm 'wc -l </var/tmp/made')" 1000
wait_until 120 serves first

on_vm touch /run/was-cut
expect 0 memories resume shop --timeout 10m
serves second
