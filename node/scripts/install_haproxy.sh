#!/bin/sh
# Installs HAProxy from the node's distribution, without the service that its package brings.
PATH=$PATH:/usr/sbin:/sbin
if command -v haproxy >/dev/null; then exit 0; fi
# At the first boot the system's own updates hold apt's locks for minutes. apt can wait only for that of dpkg.
apt_get() {
    tries=0
    until output=$(LC_ALL=C DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 apt-get -q -y \
        -o Acquire::http::Timeout=20 -o Acquire::Retries=1 --no-install-recommends "$@" 2>&1); do
        echo "$output"
        case $output in *'Could not get lock'*) ;; *) return 1 ;; esac
        [ $((tries += 1)) -lt 240 ] || return 1
        sleep 5
    done
    echo "$output"
}
if [ -d /run/systemd/system ] && command -v apt-get >/dev/null; then
    apt_get update
    apt_get install haproxy && systemctl disable --now haproxy.service
elif [ -d /run/systemd/system ] && command -v dnf >/dev/null; then
    dnf -q -y install haproxy
fi
command -v haproxy >/dev/null && exit 0
echo "HAProxy could not be installed: let the node reach its package mirror, or use an image that has haproxy"
exit 1
