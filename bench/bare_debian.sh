#!/bin/sh
# bare_debian.sh DIRECTORY - fills a cache for first_site.sh from the mirror that this machine's apt uses; as root
#
#     root/           Debian 12's minimum with systemd, sshd and sudo, and without apt's lists
#     served/debian/  the mirror's whole index, and the packages that a site may ask for
#     served/wheels/  Django, gunicorn, psycopg2 and WhiteNoise for pip, made of Debian's packages
#     python/         the same, unpacked
set -eu
umask 022
cache=${1:?usage: bare_debian.sh DIRECTORY} suite=bookworm
root=$cache/root
packages='postgresql python3-venv haproxy nftables iproute2 logrotate lego ca-certificates'
libraries='python3-django python3-asgiref python3-sqlparse python3-tz python3-gunicorn python3-psycopg2 python3-whitenoise'
[ ! -e "$cache/ready" ] || exit 0
# shellcheck disable=SC2016 # for apt
mirror=$(apt-get indextargets --format '$(CODENAME) $(REPO_URI)' 'Created-By: Packages' | sed -n "s/^$suite //p" | sed -n 1p)
mirror=${mirror:-http://deb.debian.org/debian/}

fetch() { curl -fsSL --retry 3 --create-dirs -o "$cache/served/debian/$1" "$mirror$1"; }
paths_of() { chroot "$root" apt-cache show --no-all-versions "$@" | sed -n 's/^Filename: //p'; }

mkdir -p "$cache"
rm -rf --one-file-system "$root" "$cache/served" "$cache/python"
unshare --mount debootstrap --variant=minbase --include=systemd,systemd-sysv,openssh-server,sudo $suite "$root" "$mirror"
chroot "$root" apt-get -q update

for index in InRelease "main/binary-$(dpkg --print-architecture)/Packages.xz" main/i18n/Translation-en.xz; do
    fetch "dists/$suite/$index"
done
# shellcheck disable=SC2046,SC2086 # words
for path in $(paths_of $(chroot "$root" apt-get --simulate install $packages | awk '$1 == "Inst" { print $2 }')); do
    fetch "$path"
done
# shellcheck disable=SC2086 # words
for path in $(paths_of $libraries); do
    fetch "$path"
    dpkg-deb --extract "$cache/served/debian/$path" "$cache/python"
done
python3 "$(dirname "$0")/wheels.py" "$cache/python/usr/lib/python3/dist-packages" "$cache/served/wheels"

chroot "$root" apt-get clean
chroot "$root" systemctl mask apt-daily.timer apt-daily-upgrade.timer
rm -rf "$root"/var/lib/apt/lists/*
: >"$root/etc/resolv.conf"
: >"$cache/ready"
