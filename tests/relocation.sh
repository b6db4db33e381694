#!/bin/sh
# relocation.sh - common/product/installation.c in layouts that this build has not; installed_moved.sh moves the real thing
. "${srcdir:-.}/tests/env.sh"
unset MEMORIES_LIBEXEC_DIR MEMORIES_IMAGE_DIR MEMORIES_TEMPLATE_DIR
umask 022
cd "$test_dir" || exit 1
top=$(pwd -P)

# Debian's libdir, helpers below lib, and templates outside of the prefix.
lib=lib/x86_64-linux-gnu
prefix=$top/usr
compile() { $CC "$C_STANDARD" -D_GNU_SOURCE -I"$srcdir" -I"$srcdir/include" "$@" || fail "can't compile"; }
compile -fPIC -c "$srcdir/common/product/installation.c" -DPREFIX="\"$prefix\"" -DBINDIR="\"$prefix/bin\"" -DLIBDIR="\"$prefix/$lib\"" \
    -DPKGLIBEXECDIR="\"$prefix/lib/memories\"" -DPLUGINDIR="\"$prefix/$lib/memories/plugins-1\"" \
    -DIMAGEDIR="\"$prefix/$lib/memories/images\"" -DTEMPLATEDIR="\"$prefix-data/templates\"" -DEXAMPLEDIR="\"$prefix/share/examples\""
mkdir -p usr/bin usr/lib/memories usr/$lib/memories/plugins-1 usr/$lib/memories/images
compile -c "$srcdir/tests/relocation.c"
compile -o usr/bin/where relocation.o installation.o
compile -shared -o usr/$lib/libwhere.so installation.o
compile -o foreign relocation.o -Lusr/$lib -lwhere
for directory in lib/memories $lib/memories/plugins-1; do cp usr/bin/where "usr/$directory"; done

# locates PREFIX COMMAND…
locates() {
    found=$1
    shift
    expect 0 "$@"
    equal "$out" "$found/$lib/memories/plugins-1
$found/lib/memories
$found/$lib/memories/images
$prefix-data/templates"
}

locates "$prefix" usr/bin/where

# A copy is on its own, whichever of its files asks, and however that was named.
copy="$top/a copy"
cp -R usr "$copy"
for directory in bin lib/memories $lib/memories/plugins-1; do locates "$copy" "$copy/$directory/where"; done
locates "$copy" env LD_LIBRARY_PATH="a copy/$lib" ./foreign
ln -s "$copy/bin/where" usr/bin/link
locates "$copy" usr/bin/link

# A file that was copied alone uses the installation.
mkdir -p alone/bin alone/$lib
cp usr/bin/where alone/bin
cp usr/bin/where alone
cp usr/$lib/libwhere.so alone/$lib
locates "$prefix" alone/bin/where
locates "$prefix" alone/where
locates "$prefix" env LD_LIBRARY_PATH=alone/$lib ./foreign

# A prefix to which everybody can add is none.
chmod 1777 "$copy"
locates "$prefix" "$copy/bin/where"
chmod 755 "$copy"

# The variables come first, but for relative directories that nodes would use.
locates "$copy" env MEMORIES_LIBEXEC_DIR=here MEMORIES_IMAGE_DIR= "$copy/bin/where"
expect 0 env MEMORIES_LIBEXEC_DIR=/a MEMORIES_IMAGE_DIR=/b MEMORIES_TEMPLATE_DIR=c "$copy/bin/where"
equal "$(echo "$out" | sed 1d | paste -sd ' ')" "/a /b c"

# A set-id program heeds neither them nor its place. id tells whether the file system honours the bit.
cp "$copy/bin/where" "$copy/bin/set-id"
cp "$(command -v id)" id
if chgrp 65534 id "$copy/bin/set-id" 2>/dev/null && chmod g+s id "$copy/bin/set-id" && [ "$(./id -g)" != "$(id -g)" ]; then
    locates "$prefix" env MEMORIES_LIBEXEC_DIR=/a MEMORIES_TEMPLATE_DIR=/c "$copy/bin/set-id"
else
    skip_part "a set-id program (needs root, and a file system without nosuid)"
fi

# Links in the configured prefix, as GNU Stow makes them: that is where others install their plugins.
ln -sf "$copy/bin/where" usr/bin/where
locates "$prefix" usr/bin/where

# What is missing in both is missed beside the program.
rm -r usr "$copy/lib/memories"
locates "$copy" "$copy/bin/where"
