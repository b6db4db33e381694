#!/bin/sh
# portable.sh DIRECTORY - builds the relocatable tarballs for x86-64 and arm64 there (docs/internals/portable.md)
#
# It runs on Debian 12, whose C library is the oldest that the tarballs support, and installs the tools that it needs.
# The builds stay in build/portable, or in MEMORIES_BUILD_DIR/portable, and a second run continues with them.
set -eu
. "$(dirname "$0")/apt.sh"
umask 022
root=$(cd "$(dirname "$0")/.." && pwd)
architectures='x86_64 arm64'

[ $# -eq 1 ] || fail "usage: portable.sh DIRECTORY"
grep -sqx VERSION_CODENAME=bookworm /etc/os-release ||
    fail "the tarballs are built from Debian 12's libraries: run this script on Debian 12, or in the container debian:12"
[ -n "$cross_packages" ] || fail "this machine is neither x86-64 nor arm64"
[ -e "$root/.git" ] || fail "$root is not a git checkout, and the tarballs are built from a commit"

output=$(realpath -m "$1")
work=$(realpath -m "${MEMORIES_BUILD_DIR:-$root/build}/portable")
source=$work/source
mkdir -p "$output" "$work"

# Git touches only the files that differ, so make rebuilds only those.
check_out() {
    [ -d "$source/.git" ] || git init --quiet "$source"
    git -C "$source" fetch --quiet --depth 1 "$root" HEAD
    git -C "$source" checkout --quiet --force --detach FETCH_HEAD
    [ -x "$source/configure" ] || (cd "$source" && autoreconf -i >"$work/autoreconf.log" 2>&1) ||
        fail "autoreconf failed: see $work/autoreconf.log"
}

# pack NAME DIRECTORY - packs DIRECTORY/memories. The same files give the same bytes.
pack() {
    tar -C "$2" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" --mode=go-w \
        --use-compress-program="xz ${MEMORIES_XZ_LEVEL:--9}" -cf "$output/$1.part" memories
    mv "$output/$1.part" "$output/$1"
    tarballs="$tarballs $1"
}

# assemble ARCHITECTURE - adds the bundle, and the programs for the nodes of both architectures, to an installation
assemble() {
    prefix=$work/$1/main/memories
    images=$prefix/lib/memories/images
    rm -rf "$work/$1/main"
    mkdir "$work/$1/main"
    cp -a "$work/$1/installed/opt/memories" "$prefix"

    /usr/bin/python3 -B "$source/scripts/portable/bundle.py" "$prefix" "$work/$1/sysroot" >"$work/$1/packages"
    /usr/bin/python3 -B "$source/scripts/portable/licenses.py" "$prefix/share/doc/memories/bundled" "$work/$1/sysroot" \
        "$work/copyrights" <"$work/$1/packages"

    mkdir "$images"
    for node in $architectures; do cp -a "$work/$node/images" "$images/$node"; done
    ln -s "../../lib/memories/images/$1/memories-worker/run" "$prefix/libexec/memories/memories-worker"
}

# shellcheck disable=SC2086 # a list of words on purpose
install_packages $cross_packages autoconf automake ca-certificates gcc git libc6-dev libjs-leaflet libltdl-dev \
    libmagics++-data libtool make patchelf pkg-config python3 tzdata xz-utils
git -C "$root" diff --quiet HEAD || echo "Changes that are not committed are not built."
check_out
SOURCE_DATE_EPOCH=$(git -C "$source" log -1 --format=%ct)
export SOURCE_DATE_EPOCH
version=$(sed -n 's/^AC_INIT(\[memories\], \[\([^]]*\)\].*/\1/p' "$source/configure.ac")

for architecture in $architectures; do
    say "Building for $architecture"
    sh "$source/scripts/portable/build.sh" "$architecture" "$work/$architecture" "$version"
done

tarballs=
for architecture in $architectures; do
    say "Packing the tarballs for $architecture"
    assemble "$architecture"
    pack "memories-$version-linux-$architecture.tar.xz" "$work/$architecture/main"
    pack "memories-worker-$version-$architecture.tar.xz" "$work/$architecture/worker"
done

cd "$output"
# shellcheck disable=SC2086 # a list of names without spaces
sha256sum $tarballs >SHA256SUMS && stat -c '%10s  %n' $tarballs
