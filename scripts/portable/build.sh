#!/bin/sh
# build.sh x86_64|arm64 DIRECTORY VERSION - compiles these sources against Debian's libraries for one architecture
#
# The results in DIRECTORY are:
#   sysroot     the unpacked packages
#   installed   the installation, without the programs for nodes
#   images      the programs and images for nodes, without the worker
#   worker      the content of the worker's tarball
set -eu
. "$(dirname "$0")/../apt.sh"
source=$(cd "$(dirname "$0")/../.." && pwd)
architecture=$1 work=$2 version=$3
sysroot=$work/sysroot tree=$work/tree
case $architecture in
x86_64) debian=amd64 triplet=x86_64-linux-gnu ;;
arm64) debian=arm64 triplet=aarch64-linux-gnu ;;
esac

logged() { "$@" >"$work/log" 2>&1 || { tail -n 30 "$work/log" >&2 && fail "$1 failed: see $work/log"; }; }

unpack_sysroot() {
    "$source/scripts/cross-root.sh" "$sysroot" "$debian" base-files etcd-client libltdl-dev libssl-dev \
        libxml2-dev libyaml-dev openssl pgbackrest python3.11 restic zlib1g-dev
    # These files name directories outside of the sysroot.
    find "$sysroot/usr/lib" -name '*.la' -delete
}

configure() {
    mkdir -p "$tree"
    cd "$tree"
    logged "$source/configure" --prefix=/opt/memories --host="$triplet" --with-sysroot="$sysroot" --with-gdal \
        --without-cross-server --with-python-dir='${prefix}/lib/python3/dist-packages' \
        CC="clang-22 --target=$triplet --gcc-toolchain=/usr --sysroot=$sysroot" CPPFLAGS=-D_FORTIFY_SOURCE=2 \
        CFLAGS="-O2 -fstack-protector-strong -ffile-prefix-map=$source=." \
        LDFLAGS="-L$sysroot/usr/lib/$triplet -Wl,--as-needed,--allow-shlib-undefined,-z,relro,-z,now" \
        GDAL_CFLAGS="-I$sysroot/usr/include/gdal" GDAL_LIBS=-lgdal PROJ_DATA_DIR="$sysroot/usr/share/proj"
}

# The library gets a hidden copy of libcrypto, so that programs and plugins can use the system's newer OpenSSL beside it.
# The other variables omit what the makefiles would take from this machine.
build() {
    logged make -C "$tree" -j "$(nproc)" core_crypto_libs='-l:libcrypto.a -Wl,--exclude-libs,libcrypto.a' \
        image_DATA= noinst_DATA= worker_installs= "$@"
}

# The nodes install their distribution's HAProxy and lego, which then get its security updates.
make_images() {
    mkdir "$work/images"
    cd "$work/images"
    cp "$tree/server/image/memories-gateway" "$tree/server/image/memories-server" .

    logged sh "$source/server/image.sh" --haproxy-of-node --link memories-server memories-gateway \
        memories-gateway-slim.tar "memories-gateway-slim:$version"
    logged sh "$source/server/image.sh" --haproxy-of-node memories-server memories-server.tar \
        "memories-server:$version" --listen 0.0.0.0
}

make_worker() {
    folder=$work/worker/memories/lib/memories/images/$architecture/memories-worker
    logged sh "$source/server/worker/tree.sh" --sysroot "$sysroot" --with "$sysroot/usr/sbin/haproxy" \
        --proj /usr/share/proj "$prefix/libexec/memories/memories-worker" "$folder"
    dpkg-query --root="$sysroot" --show >"$folder/usr/share/doc/versions.txt"
}

export PKG_CONFIG_SYSROOT_DIR="$sysroot" PKG_CONFIG_LIBDIR="$sysroot/usr/lib/$triplet/pkgconfig:$sysroot/usr/share/pkgconfig"
[ -d "$sysroot" ] || unpack_sysroot
[ -f "$tree/Makefile" ] || configure

prefix=$work/installed/opt/memories
rm -rf "$work/installed" "$work/images" "$work/worker"
build all
build install-strip DESTDIR="$work/installed"

make_images
make_worker
rm -r "$prefix/lib/memories/images" "$prefix/libexec/memories/memories-worker"
