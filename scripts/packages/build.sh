#!/bin/sh
# build.sh - within a system of check.sh: the packages of /build/memories go to /debs, and the last release to /release
set -eu
quietly() { "$@" >/build/log 2>&1 || { tail -n 40 /build/log; echo "FAILED: $*"; exit 1; }; }
cd /build/memories

case $DEB_BUILD_PROFILES in *pkg.memories.cross*) dpkg --add-architecture amd64 && dpkg --add-architecture arm64 ;; esac
quietly apt-get update
quietly apt-get build-dep -y --no-install-recommends ./
quietly apt-get install -y --no-install-recommends apt-utils ccache lintian
[ ! -d /ccache ] || export CCACHE_DIR=/ccache CCACHE_MAXSIZE=0 PATH="/usr/lib/ccache:$PATH"

# As its users have it: with the default prefix.
if [ ! -d /release/usr ]; then
    (
        cd /build/release
        quietly autoreconf -i
        quietly ./configure --disable-dependency-tracking CFLAGS=-O0
        quietly make -j "$(nproc)"
        quietly make install DESTDIR=/release
    )
fi

quietly dpkg-buildpackage --no-sign
cp -R /build/log /build/memories_* /build/*.deb debian/tests /debs
cd /debs
if grep -B 1 -A 3 -E '\.[ch]:[0-9:]+ warning:' log; then
    echo "FAILED: the compiler warns"
    exit 1
fi
apt-ftparchive packages . >Packages
for package in *.deb; do
    case $package in *-dbgsym_*) continue ;; esac
    echo "$package: $(($(stat -c %s "$package") / 1024)) KiB"
    dpkg-deb --field "$package" Installed-Size Depends Recommends Suggests Provides Built-Using | sed 's/^/    /'
done

# The same files as the version after this one, to upgrade to.
version=$(dpkg-parsechangelog --file /build/memories/debian/changelog --show-field Version)
mkdir next
for package in *.deb; do
    case $package in *-dbgsym_*) continue ;; esac
    dpkg-deb --raw-extract "$package" /build/next
    sed -i -E "/^Version:|memories[a-z0-9-]* \(/ s/ $version(\)|\$)/ $version+next\1/g" /build/next/DEBIAN/control
    quietly dpkg-deb -z 1 --build /build/next next
    rm -r /build/next
done

echo "\$ lintian --fail-on error,warning *.changes  # $(lintian --version)"
runuser -u nobody -- env HOME=/tmp lintian --fail-on error,warning --display-info ./*.changes
