#!/bin/sh
# guest_packages.sh - a guest finishes the installation of packages that a power cut has interrupted
#
# The real apt and dpkg work on a root directory of the test's own.
. "${srcdir:-.}/tests/env.sh"
for program in apt-get dpkg-deb; do
    command -v $program >/dev/null || skip "$program is not installed"
done
PATH=$PATH:/usr/sbin:/sbin
root=$test_dir/root
cd "$test_dir"

# package NAME [FIELD]
package() {
    mkdir -m 0755 "$1" "$1/DEBIAN"
    printf '%s\n' "Package: $1" "Version: 1" "Architecture: all" "Maintainer: none" "Description: none" ${2:+"$2"} \
        >"$1/DEBIAN/control"
    dpkg-deb --build "$1" "mirror/$1.deb" >/dev/null
    cat "$1/DEBIAN/control"
    printf 'Filename: %s\nSize: %s\nSHA256: %s\n\n' "$1.deb" "$(wc -c <"mirror/$1.deb")" "$(digest "mirror/$1.deb")"
}
digest() { sha256sum "$1" | cut -c 1-64; }

mkdir mirror
{
    package library
    package program "Depends: library"
    package tool
} >mirror/Packages
printf 'Date: Sat, 01 Jan 2000 00:00:00 UTC\nSHA256:\n %s %s Packages\n' "$(digest mirror/Packages)" \
    "$(wc -c <mirror/Packages)" >mirror/Release

cat >apt.conf <<END
Dir "$root";
Dir::State::status "$root/var/lib/dpkg/status";
APT::Sandbox::User "$(id -un)";
DPkg::Options { "--root=$root"; "--log=/dev/null"; };
END
export APT_CONFIG="$test_dir/apt.conf" DPKG_ROOT="$root" DPKG_ADMINDIR="$root/var/lib/dpkg" DPKG_FORCE=not-root

# Each pause of `retry` takes three minutes.
{
    echo "guests=$root stem=node"
    sed "s, /\(proc/uptime\), $test_dir/clock,; s,\([ =]\)/\(usr/sbin\|etc\|run\|var\),\1$root/\2,g" \
        "$srcdir/node/scripts/retry.sh" "$srcdir/node/scripts/guest_packages.sh"
    cat <<'END'
say() { :; }
fail() { exit 1; }
sync() { :; }
sleep() { echo $(($(cat clock) + 180)) >clock; }
want_package program
want_package tool
install_packages
END
} >script

# begin - the installation is on record, and apt has its lists
begin() {
    rm -rf "$root"
    for directory in etc/apt/preferences.d etc/apt/apt.conf.d node run usr/sbin var/cache/apt var/lib/dpkg var/log/apt; do
        mkdir -p "$root/$directory"
    done
    touch "$root/var/lib/dpkg/status"
    echo "deb [trusted=yes] copy:$test_dir/mirror ./" >"$root/etc/apt/sources.list"
    printf '%s\n' program tool >"$root/node/packages"
    echo 0 >clock
    apt-get -qq update
}

finishes() {
    sh script
    equal "$(dpkg-query -W -f '${Package}:${db:Status-Status} ')" "library:installed program:installed tool:installed "
}

echo "a package was unpacked before one that it needs"
begin
dpkg --log=/dev/null --unpack mirror/program.deb
finishes

echo "the lists have come back empty"
begin
for list in "$root"/var/lib/apt/lists/*Packages*; do
    touch -r "$list" time
    : >"$list"
    touch -r time "$list"
done
finishes

echo "a package was being unpacked"
begin
dpkg --log=/dev/null --unpack mirror/library.deb
sed -i 's/^Status: .*/Status: install reinstreq half-installed/' "$root/var/lib/dpkg/status"
touch "$root/var/lib/dpkg/updates/0000"
finishes
