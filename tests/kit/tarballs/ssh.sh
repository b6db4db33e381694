#!/bin/sh
# ssh.sh - the provider ssh builds from its tarball, also in a separate directory; configure explains a missing or old SDK
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/kit/tarballs/lib.sh"

cloud_alone
install_sdk
export SOURCE_DATE_EPOCH=1700000000
install_tarball provider-ssh
expect 0 without_checkout make -C "$unpacked" distcheck DISTCHECK_CONFIGURE_FLAGS=CFLAGS=-O0

echo "the tarball is reproducible"
expect 0 make_in_build dist-provider-ssh tarball_directory="$test_dir/again"
cmp "$unpacked.tar.xz" again/*

cd "$unpacked"
expect 1 ./configure PKG_CONFIG_PATH= PKG_CONFIG_LIBDIR=/nonexistent
contains "$err" "memories-core.pc not found"
sed -i 's/^abi_minor=.*/abi_minor=3/' "$stage$pkgconfigdir/memories-core.pc"
expect 1 ./configure
contains "$err" "has plugin ABI 1.3: install a later memories"
