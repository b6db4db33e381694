#!/bin/sh
# kit.sh [OPTION…] - the provider ssh passes memories-plugin check, and leaves nothing
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"

hosts_network "$@"
hosts_start 3
for number in 1 2 3; do host_install $number nftables; done
echo 'config: {hosts: [host1, admin@host2, host3]}' >"$test_dir/check.yaml"
# A check installs on all three hosts at once, and these share their processors with other tests.
memories-plugin check --tap --log-in --timeout 300 --config "$test_dir/check.yaml" "$@" "$builddir/plugins/providers/ssh/.libs/provider-ssh.so"
for number in 1 2 3; do on_host $number test ! -e /var/lib/memories.guests; done

echo "a place needs no root, and takes one connection"
place() { expect "$1" memories-plugin check --tap --address "$2" "$builddir/plugins/providers/ssh/.libs/provider-ssh.so"; }
place 0 ssh://guest@host1:22/~/team
on_host 1 rmdir /home/guest/team
equal "$(on_host 1 "journalctl --sync && journalctl | grep -c 'Accepted publickey for guest'")" 1
place 3 ssh://guest@host1/root/team
contains "$out" "Permission denied"
