#!/bin/sh
# gateway.sh - the gateway with the real HAProxy; in a network of its own if that is possible, else with fewer cases
. "${srcdir:-.}/tests/env.sh"
PATH=$PATH:/usr/sbin:/sbin
for program in haproxy openssl; do command -v $program >/dev/null || skip "$program is not installed"; done

if [ "$(id -u)" -eq 0 ]; then namespaces=-nm; else namespaces=-Urnm; fi
echo 'nameserver 127.0.0.1' >"$test_dir/resolv.conf"
# shellcheck disable=SC2016 # for the inner shell
prepare='ip link set lo up && ip address add 192.0.2.1/32 dev lo && mount --bind "$0" /etc/resolv.conf && exec "$@"'
alone() { MEMORIES_TEST_ALONE=yes unshare $namespaces sh -c "$prepare" "$test_dir/resolv.conf" "$@"; }

set -- python3 -B "$srcdir/tests/end_to_end/server/gateway.py" "$@"
if alone true; then alone "$@"; else "$@"; fi
