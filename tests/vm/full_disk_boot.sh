#!/bin/sh
# full_disk_boot.sh - a boot needs no free block, and tries again what has failed
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/site.sh"

bootstrap_is() { [ "$(on_vm 'systemctl show --value --property ActiveState "memories_*-bootstrap.service"')" = "$1" ]; }

# Early in each boot, this unit takes what the boot has freed. It also keeps HAProxy from running, until the test allows that.
on_vm 'cat >/etc/systemd/system/trouble.service <<END
[Unit]
DefaultDependencies=no
After=systemd-tmpfiles-setup.service
Before=sysinit.target
[Service]
Type=oneshot
ExecStart=-/bin/sh -c "fallocate -l 5G /srv/filler; cat /dev/zero >>/srv/rest; sync; cat /dev/zero >>/srv/rest"
ExecStart=mount --bind /bin/false /usr/sbin/haproxy
[Install]
WantedBy=sysinit.target
END
systemctl --quiet enable --no-reload trouble && fallocate -l 5G /srv/filler; touch /srv/rest; sync' 2>/dev/null
vm_cut_power
vm_boot

echo "the failure has its reason"
wait_until 120 bootstrap_is failed
contains "$(on_vm 'cat /run/memories_*.reason')" "HAProxy refuses the router's configuration"

echo "the setup succeeds on the full disk"
on_vm umount /usr/sbin/haproxy
wait_until 120 bootstrap_is active
expect 1 on_vm 'head -c 8192 /dev/zero >/srv/more'
ping_port 443

echo "PostgreSQL needs a few blocks, and the site follows it"
on_vm rm /srv/filler
wait_until 120 serves first
change_site second
expect 0 update
serves second
