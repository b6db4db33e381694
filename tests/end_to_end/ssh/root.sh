#!/bin/sh
# root.sh - on a host, root runs nothing that a service or its build has written; jobs and run are restricted as it is
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"
. "$srcdir/tests/end_to_end/lib/root.sh"

hosts_network "$@"
hosts_start 1
cd "$test_dir"
root_configure ssh 'hosts: [admin@host1]'
root_takes_nothing
expect 0 memories delete plain --yes

echo "a command sees the host as its service does"
unit=$(on_host 1 "systemctl list-units --plain --no-legend 'memories*-web.service'" | cut -d ' ' -f 1)
services_tmp() { on_host 1 "cat /proc/\$(systemctl show -P MainPID $unit)/root/tmp/$1"; }
on_host 1 'touch /tmp/of-host && mkdir -m 777 /etc/open /home/open'
for test in '-e /tmp/of-host' '-e /home/open' '-w /etc/open'; do
    # shellcheck disable=SC2086 # two words
    expect 1 memories run shop -- test $test
done
memories run shop -- /bin/sh -c 'echo one >/tmp/shared'
equal "$(services_tmp shared)" one

echo "it keeps their /tmp through a restart of the service, and runs while that is down"
mkfifo input
memories run shop -- /bin/sh -c 'echo ready; cat >/dev/null; echo two >/tmp/later' <input >said &
exec 7>input
wait_until 20 test -s said
on_host 1 systemctl restart "$unit"
exec 7>&-
wait $!
wait_until 10 services_tmp later
on_host 1 systemctl stop "$unit"
expect 1 memories run shop -- test -e /home/open

has_no_holder() { ! on_host 1 "systemctl list-units --all 'run-memories-*'" | grep run-memories-; }
wait_until 20 has_no_holder

echo "a program in a hidden directory is refused with the key; with the defaults 1.0 a command sees the host"
on_host 1 "cp /bin/true /home/open/tool && systemctl start $unit"
expect 126 memories run shop -- /home/open/tool
contains "$err" 'defaults: "1.0"'
expect 0 memories update shop --set 'defaults="1.0"'
on_host 1 "echo \"\$(systemctl show -P User $unit) ALL=NOPASSWD: /usr/bin/id\" >/etc/sudoers.d/web"
equal "$(memories run shop -- /bin/sh -c '/home/open/tool && test -e /tmp/of-host && sudo -n id -u')" 0
expect 0 memories delete shop --yes
