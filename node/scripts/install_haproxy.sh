#!/bin/sh
# Installs HAProxy from the node's distribution, without the service that its package brings. It needs retry.sh.
PATH=$PATH:/usr/sbin:/sbin
if command -v haproxy >/dev/null; then exit 0; fi
say() { echo "memories note: $*"; } # the receiver passes such lines on
if [ -d /run/systemd/system ] && command -v apt-get >/dev/null; then
    retry 300 'install HAProxy' apt_install haproxy && systemctl disable --now haproxy.service
elif [ -d /run/systemd/system ] && command -v dnf >/dev/null; then
    retry 300 'install HAProxy' dnf -q -y install haproxy
fi
command -v haproxy >/dev/null && exit 0
echo "HAProxy could not be installed: let the node reach its package mirror, or use an image that has haproxy"
exit 1
