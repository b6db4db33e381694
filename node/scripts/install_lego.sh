#!/bin/sh
# Installs the ACME client from the node's distribution, and the roots by which it knows an authority. It needs retry.sh.
is_installed() {
    command -v lego >/dev/null && { [ -s /etc/ssl/certs/ca-certificates.crt ] || [ -s /etc/pki/tls/cert.pem ]; }
}
if is_installed; then exit 0; fi
say() { echo "memories note: $*"; } # the receiver passes such lines on
if [ -d /run/systemd/system ] && command -v apt-get >/dev/null; then
    retry 300 'install lego' apt_install lego ca-certificates
elif [ -d /run/systemd/system ] && command -v dnf >/dev/null; then
    retry 300 'install lego' dnf -q -y install /usr/bin/lego ca-certificates
fi
is_installed && exit 0
echo "lego, which orders the sites' certificates, could not be installed: let the node reach its package mirror, or use" \
    "an image that has lego and ca-certificates"
exit 1
