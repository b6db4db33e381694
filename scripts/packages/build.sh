#!/bin/sh
# build.sh new|release - within a system of check.sh: packages /build/new into /debs, or /build/release into /release
set -eu
quietly() { "$@" >../log 2>&1 || { tail -n 40 ../log; echo "FAILED: $*"; exit 1; }; }
cd "/build/$1/memories"

case $DEB_BUILD_PROFILES in *pkg.memories.cross*) dpkg --add-architecture amd64 && dpkg --add-architecture arm64 ;; esac
quietly apt-get update
quietly apt-get build-dep -y --no-install-recommends ./
quietly apt-get install -y --no-install-recommends ccache lintian
[ ! -d /ccache ] || export CCACHE_DIR=/ccache CCACHE_MAXSIZE=0 PATH="/usr/lib/ccache:$PATH"

# publish DIRECTORY - as an archive for apt
publish() {
    rm -rf "${1:?}"/*
    cp -R ../log ../*memories*_* debian/tests "$1"
    cd "$1"
    dpkg-scanpackages . >Packages
}

# It is only there to be upgraded, so it is built in the quickest way.
if [ "$1" = release ]; then
    export DEB_BUILD_OPTIONS="$DEB_BUILD_OPTIONS noopt nocheck nostrip" DEB_CFLAGS_APPEND=-g0 DPKG_DEB_COMPRESSOR_LEVEL=1
    quietly dpkg-buildpackage --build=binary --no-sign
    publish /release
    cp -R /build/release/memories/debian/tmp/usr installed # what `make install` has written
    exit
fi

quietly dpkg-buildpackage --no-sign --compression-level=1
publish /debs
if grep -B 1 -A 3 -E '\.[ch]:[0-9:]+ warning:' log; then
    echo "FAILED: the compiler warns"
    exit 1
fi
for package in *.deb; do
    case $package in *-dbgsym_*) continue ;; esac
    echo "$package: $(($(stat -c %s "$package") / 1024)) KiB"
    dpkg-deb --field "$package" Installed-Size Depends Recommends Suggests Provides Built-Using | sed 's/^/    /'
done

echo "\$ lintian --fail-on error,warning *.changes  # $(lintian --version)"
runuser -u nobody -- env HOME=/tmp lintian --fail-on error,warning --display-info ./*.changes
