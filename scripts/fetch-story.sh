#!/bin/sh
# fetch-story.sh DIRECTORY - fetches what the hosts of examples/story.sh would get from the internet, which they can't reach; as root
#
#     debian/root     Debian 13's minimum with systemd, sshd, sudo and a firewall; its apt installs from /srv/packages
#     npm/project     the project, whose lock file leads to npm/served
#     npm/served, conda/served      HOST/PATH for each URL: the project's packages; micromamba and Node.js
#
# A part that is there stays, until the files that describe it change.
set -eu
umask 022
story=$(cd "$(dirname "$0")/../tests/end_to_end/examples/story" && pwd)
mkdir -p "${1:?usage: fetch-story.sh DIRECTORY}"
cd "$1"
image=systemd,systemd-sysv,dbus,openssh-server,sudo,nftables,ca-certificates,iproute2,netbase,procps
offered='python3 postgresql haproxy lego logrotate pgbackrest restic nodejs curl docker.io docker-cli iptables etcd-server patroni python3-etcd'
runtimes='nodejs=24 nodejs=26' # the default of a project, which Parse Server gets; and the guide's

fetch_debian() {
    # shellcheck disable=SC2016 # for apt
    mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | sed -n '\|/debian/*$|p' | sed -n 1p)
    unshare --mount debootstrap --variant=minbase --include=$image trixie root ${mirror:+"$mirror"}
    chroot root sh -e <<END
apt-get clean
apt-get -q update
apt-get -qy --no-install-recommends --download-only install $offered
mkdir /srv/packages
mv /var/cache/apt/archives/*.deb /srv/packages
for package in /srv/packages/*.deb; do # xz would take each host many seconds
    dpkg-deb -R \$package /tmp/package
    dpkg-deb -Zzstd -z1 -b /tmp/package \$package
    rm -r /tmp/package
done
rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
echo 'deb [trusted=yes] file:/srv/packages ./' >/etc/apt/sources.list
: >/etc/resolv.conf
systemctl mask apt-daily.timer apt-daily-upgrade.timer
END
    (cd root/srv/packages && dpkg-scanpackages . >Packages)
}

fetch_npm() {
    cp -R "$story/project" .
    chmod -R u+w project
    (cd project && npm ci --cache ../cache --ignore-scripts --no-audit --no-fund --no-update-notifier)
    python3 "$story/mirror.py" npm
    rm -rf cache project/node_modules
}

fetch_conda() {
    for runtime in $runtimes; do
        CONDA_PKGS_DIRS=$PWD/cache micromamba create --no-rc --yes --quiet --download-only --root-prefix "$PWD/mamba" \
            --name node --override-channels --channel conda-forge "$runtime"
    done
    python3 "$story/mirror.py" conda
    find served -name repodata.json -exec zstd -q {} +
    rm -rf cache mamba
}

# provide PART DESCRIPTION
provide() {
    [ "$(cat "$1/ready" 2>/dev/null || :)" != "$2" ] || return 0
    rm -rf --one-file-system "$1"
    mkdir "$1"
    cd "$1"
    "fetch_$1"
    echo "$2" >ready
    cd ..
}

provide conda "$runtimes $(micromamba --version)"
provide npm "$(find "$story/project" -type f | sort | xargs -d '\n' cat | cksum)"
provide debian "$image $offered"
