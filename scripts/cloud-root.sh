#!/bin/sh
# cloud-root.sh [--vm] DIRECTORY - builds the Debian 13 that the nodes of simulated clouds boot; for root
#
# It has the packages that Debian's official images for AWS and for Azure both have, and no others. Nodes can install those
# of `offered` from /srv/packages. DIRECTORY becomes a root file system for systemd-nspawn. With --vm it gets disk.raw, and
# the kernel and initrd for a direct boot. One from this version of the script is kept.
set -eu
umask 022
fail() { echo "cloud-root.sh: $*" >&2; exit 1; }

# From debian-cloud-images, config_space/13/package_config: SYSTEM_BOOT, CLOUD, EXTRAS, and what EC2 and AZURE share. They
# are installed as there: on debootstrap's minbase, without what they recommend.
image_packages='sudo e2fsprogs libpam-systemd systemd-resolved libnss-resolve libnss-myhostname netplan.io polkitd
    unattended-upgrades apparmor zstd apt-utils init iptables iputils-ping linux-sysctl-defaults less nano netbase vim-tiny whiptail
    openssh-server ssh-import-id
    apt-listchanges bash-completion bind9-host man-db manpages socat pciutils reportbug traceroute vim psmisc tcpdump
    ca-certificates curl ethtool uuid-runtime screen xz-utils
    cloud-init cloud-guest-utils dosfstools'
# Those for a machine's own kernel, and each cloud's rules for its disks.
hardware_packages='linux-image-cloud-amd64 cloud-initramfs-growroot amazon-ec2-utils azure-vm-utils'
offered='logrotate rsyslog gpgv etcd-server docker.io docker-cli haproxy lego postgresql patroni python3-etcd pgbackrest restic
    python3-venv python3-django python3-gunicorn python3-psycopg2 podman uidmap slirp4netns'

kind=container
if [ "${1:-}" = --vm ]; then
    kind=vm offered='logrotate nftables'
    shift
fi
[ $# = 1 ] || fail "usage: scripts/cloud-root.sh [--vm] DIRECTORY"
result=$(realpath -m "$1")

disks=$(dirname "$0")/../tests/vm/cloud_disks
recipe="$(cat "$0" "$disks"/*.* | cksum) $kind"
[ "$(cat "$result/recipe" 2>/dev/null)" != "$recipe" ] || exit 0
[ "$(id -u)" = 0 ] || fail "only root can build $result"
[ ! -e "$result" ] || [ -e "$result/recipe" ] || fail "$result exists, and is not from this script: name another directory"

draft=$result.new tree=$result.new/tree
rm -rf --one-file-system "$draft"
mkdir -p "$tree"
trap 'rm -rf --one-file-system "$draft"' EXIT
trap 'exit 130' INT TERM HUP

# put PATH <CONTENT
put() { install -D -m 644 /dev/stdin "$tree$1"; }
inside() {
    unshare --mount --pid --fork --root="$tree" --mount-proc \
        env -i PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive "$@"
}
apt_install() { inside apt-get -q -y --no-install-recommends "$@"; }

install_image() {
    mirror=$(apt-get indextargets --format '$(CODENAME) $(REPO_URI)' 'Created-By: Packages' | awk '$1 !~ /-/ { print $2; exit }')
    unshare --mount debootstrap --variant=minbase trixie "$tree" "${mirror:-http://deb.debian.org/debian}"

    echo 'exit 101' | install -m 755 /dev/stdin "$tree/usr/sbin/policy-rc.d"
    echo force-unsafe-io | put /etc/dpkg/dpkg.cfg.d/unsafe-io
    echo 'man-db man-db/auto-update boolean false' | inside debconf-set-selections
    if [ $kind = vm ]; then
        image_packages="$image_packages $hardware_packages"
        printf '%s\n' MODULES=list COMPRESSLEVEL=1 | put /etc/initramfs-tools/conf.d/disks
        printf '%s\n' nvme ext4 virtio_pci virtio_blk virtio_net | put /etc/initramfs-tools/modules
    fi

    inside apt-get -q update
    # shellcheck disable=SC2086 # a list of words
    apt_install install $image_packages
    inside apt-get clean
    rm "$tree/usr/sbin/policy-rc.d"
}

# Machines have no way to a mirror. With xz, unpacking would be a large part of a node's first start.
make_mirror() {
    rm "$tree/etc/resolv.conf" # systemd-resolved has made it a link
    cp /etc/resolv.conf "$tree/etc"
    # shellcheck disable=SC2086 # a list of words
    apt_install --download-only install $offered
    ln -sf ../run/systemd/resolve/stub-resolv.conf "$tree/etc/resolv.conf"

    mkdir "$tree/srv/packages"
    mv "$tree"/var/cache/apt/archives/*.deb "$tree/srv/packages"
    inside sh -ec 'cd /srv/packages
        for package in *.deb; do
            dpkg-deb -R "$package" /tmp/package
            dpkg-deb -Zzstd -z1 -b /tmp/package "$package"
            rm -r /tmp/package
        done
        apt-ftparchive packages . >Packages'

    echo 'deb [trusted=yes] file:/srv/packages ./' | put /etc/apt/sources.list
    rm -rf "$tree"/var/lib/apt/lists/* "$tree"/var/cache/apt/*.bin
}

configure_image() {
    inside systemctl mask apt-daily.timer apt-daily-upgrade.timer apt-listchanges.timer dpkg-db-backup.timer \
        e2scrub_all.timer e2scrub_reap.service fstrim.timer man-db.timer
    echo LANG=C.UTF-8 | put /etc/locale.conf
    for file in /etc/hostname /etc/machine-id; do put $file </dev/null; done
    rm "$tree"/etc/ssh/ssh_host_*

    # RSA keys take long, and so would another locale.
    put /etc/cloud/cloud.cfg.d/90-tests.cfg <<END
apt: {generate_mirrorlists: true}
ssh_genkeytypes: [ecdsa, ed25519]
locale: C.UTF-8
END
}

finish_container() {
    # The simulator sets the network up. In a container, cloud-init reads no firmware, and would look for no metadata service.
    put /etc/cloud/cloud.cfg.d/90-machine.cfg <<END
datasource_list: [Ec2]
datasource: {Ec2: {strict_id: false, metadata_urls: ["http://169.254.169.254"], max_wait: 60, timeout: 5}}
network: {config: disabled}
END
    echo 'policy: enabled' | put /etc/cloud/ds-identify.cfg

    # The other settings have no namespace: they would be the host's.
    for file in "$tree"/usr/lib/sysctl.d/*.conf; do
        sed -n '/^-\?net\.ipv4\./p' "$file" | put "/etc/sysctl.d/${file##*/}"
    done

    # systemd-nspawn mounts cgroups of version 1 for reading only, and Docker has to create some.
    put /etc/systemd/system/writable-cgroups.service <<'END'
[Unit]
DefaultDependencies=no
Before=sysinit.target

[Service]
Type=oneshot
ExecStart=-/bin/sh -c "findmnt -lnt cgroup -o TARGET | xargs -rn 1 mount -o remount,bind,rw"

[Install]
WantedBy=sysinit.target
END
    inside systemctl enable writable-cgroups.service
    built=$tree
}

finish_vm() {
    inside systemctl enable systemd-networkd
    echo 'LABEL=root / ext4 rw,discard,errors=remount-ro,x-systemd.growfs 0 1' | put /etc/fstab
    echo 'datasource_list: [NoCloud, None]' | put /etc/cloud/cloud.cfg.d/90-seed.cfg

    put /etc/udev/rules.d/61-cloud-disks.rules <"$disks/61-cloud-disks.rules"
    put /etc/systemd/system/ebs-model@.service <"$disks/ebs-model@.service"
    put /usr/lib/python3/dist-packages/ebs_identify.py <"$disks/ebs_identify.py"
    echo 'import ebs_identify' | put /usr/lib/python3/dist-packages/ebs_identify.pth

    cp -L "$tree/vmlinuz" "$draft/kernel"
    cp -L "$tree/initrd.img" "$draft/initrd"
    mkfs.ext4 -q -L root -E lazy_itable_init=0 -d "$tree" "$draft/disk.raw" 3G
    rm -rf --one-file-system "$tree"
    built=$draft
}

install_image
make_mirror
configure_image
finish_$kind

echo "$recipe" >"$built/recipe"
rm -rf --one-file-system "$result"
mv "$built" "$result"
