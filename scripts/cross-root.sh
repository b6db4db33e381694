#!/bin/sh
# cross-root.sh DIRECTORY [ARCHITECTURE [PACKAGE…]] - unpacks there the libraries for `configure --with-cross-server=DIRECTORY`
#
# They are Debian's for the ARCHITECTURE, by default arm64 (on arm64: amd64), from this machine's mirrors. It needs no root,
# installs nothing, and leaves apt and dpkg as they are. `dpkg-query --root=DIRECTORY` lists the unpacked packages.
set -eu
fail() { echo "cross-root.sh: $*" >&2; exit 1; }
[ $# -ge 1 ] || fail "usage: cross-root.sh DIRECTORY [ARCHITECTURE [PACKAGE...]]"
directory=$1
shift
[ ! -e "$directory" ] || fail "$directory exists: remove it, or name another directory"
case $(dpkg --print-architecture) in
amd64) architecture=arm64 ;;
arm64) architecture=amd64 ;;
*) fail "this machine is neither amd64 nor arm64" ;;
esac
[ $# -eq 0 ] || { architecture=$1 && shift; }

mkdir -p "$(dirname "$directory")"
work=$(realpath "$(mktemp -d "$directory.XXXXXX")")
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM HUP
mkdir -p "$work/lists/partial" "$work/cache/archives/partial" "$work/root/usr/lib" "$work/root/usr/lib64"
apt_get() {
    apt-get -qq -o "APT::Architecture=$architecture" -o "APT::Architectures=$architecture" -o Acquire::Languages=none \
        -o "Dir::State::Lists=$work/lists" -o Dir::State::Status=/dev/null -o "Dir::Cache=$work/cache" \
        -o Dir::Cache::pkgcache=packages -o "APT::Sandbox::User=$(id -un)" "$@"
}
# A mirror that fails matters only if it has the packages.
apt_get update || true
cd "$work/cache/archives"
# The worker's folder needs all that GDAL and HAProxy load, but not the headers that libgdal-dev depends on.
{ apt_get download libgdal-dev && gdal=$(dpkg-deb --field libgdal-dev_*.deb Depends | grep -o 'libgdal[0-9][a-z0-9]*') &&
    apt_get install --download-only --no-install-recommends "$gdal" haproxy libc6-dev libcurl4-openssl-dev libgomp1 \
        libjson-c-dev libmicrohttpd-dev libsqlite3-dev libstemmer-dev libutf8proc-dev nettle-dev "$@"; } ||
    fail "apt can't get the libraries for $architecture from this machine's mirrors"
ln -s usr/lib usr/lib64 "$work/root"
database=$work/root/var/lib/dpkg
mkdir -p "$database/info"
for package in *.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar -xv --keep-directory-symlink --no-same-owner -C "$work/root" >"$work/files"
    sed 's,^\./$,./.,; s,^\.,,; s,/$,,' "$work/files" >"$database/info/${package%%_*}.list"
    { echo 'Status: install ok installed' && dpkg-deb --field "$package" && echo; } >>"$database/status"
done
# An absolute link would lead to this machine's own library.
find "$work/root/usr/lib" "$work/root/usr/lib64" -lname '/*' -printf '%p %l\n' | while read -r link target; do
    ln -sfnr "$work/root$target" "$link"
done
cd "$OLDPWD"
touch "$work/root"
mv "$work/root" "$directory"
