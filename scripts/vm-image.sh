#!/bin/sh
# vm-image.sh DIRECTORY [arm64] - builds the Debian 13 server that the tests in tests/vm boot, from the mirror that apt uses here
#
# DIRECTORY gets disk.raw, the kernel and initrd for a direct boot, a login key and known_hosts. The machine will have no
# mirror, so it has all packages that a site needs. An image from this version of the script is kept. For root.
set -eu
umask 022
fail() { echo "vm-image.sh: $*" >&2; exit 1; }

system_packages='initramfs-tools systemd-sysv libpam-systemd dbus udev kmod e2fsprogs procps netbase
    openssh-server sudo curl ufw apparmor'
node_packages='python3 iproute2 logrotate ca-certificates nftables haproxy lego postgresql'
services='haproxy postgresql'

architecture=${2:-amd64}
case $#:$architecture in
1:amd64)
    node_packages="$node_packages pgbackrest restic etcd-server docker.io docker-cli"
    services="$services etcd docker docker.socket containerd"
    ;;
2:arm64) ;;
*) fail "usage: scripts/vm-image.sh DIRECTORY [arm64]" ;;
esac

image=$(realpath -m "$1")
recipe=$(cksum <"$0")
[ "$(cat "$image/recipe" 2>/dev/null)" != "$recipe" ] || exit 0
[ "$(id -u)" = 0 ] || fail "only root can build $image"
[ ! -e "$image" ] || [ -e "$image/recipe" ] || fail "$image exists, and is not an image: name another directory"

# Where no systemd has registered qemu-user-static, the registration lasts as long as this mount namespace.
handlers=/proc/sys/fs/binfmt_misc
if [ "$architecture" = arm64 ] && [ ! -e $handlers/qemu-aarch64 ]; then
    exec unshare --mount sh -ec "mount -t binfmt_misc none $handlers
        [ -e $handlers/qemu-aarch64 ] || cat /usr/lib/binfmt.d/qemu-aarch64.conf >$handlers/register
        exec \"\$@\"" sh "$0" "$@"
fi

draft=$image.new tree=$image.new/tree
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

# ---- Packages ----

mirror=$(apt-get indextargets --format '$(CODENAME) $(REPO_URI)' 'Created-By: Packages' | awk '$1 !~ /-/ { print $2; exit }')
unshare --mount debootstrap --arch="$architecture" --variant=minbase trixie "$tree" "${mirror:-http://deb.debian.org/debian}"

echo 'exit 101' | install -m 755 /dev/stdin "$tree/usr/sbin/policy-rc.d"
echo '/dev/vda / ext4 defaults 0 1' | put /etc/fstab
printf '%s\n' MODULES=list COMPRESSLEVEL=1 | put /etc/initramfs-tools/conf.d/virtio
printf '%s\n' virtio_pci virtio_blk ext4 | put /etc/initramfs-tools/modules
echo 'create_main_cluster = false' | put /etc/postgresql-common/createcluster.d/tests.conf

inside apt-get -q update
# shellcheck disable=SC2086 # lists of words
inside apt-get -q -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io install \
    "linux-image-cloud-$architecture" $system_packages $node_packages
inside apt-get clean
rm -r "$tree/usr/sbin/policy-rc.d" "$tree"/var/lib/apt/lists/*

# shellcheck disable=SC2086 # a list of words
inside systemctl disable $services
inside systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer e2scrub_reap.service fstrim.timer
for file in /etc/apt/sources.list /etc/resolv.conf /etc/machine-id; do put $file </dev/null; done

# Linux writes dirty pages after 30 s, which would hide a missing sync on a slow machine.
printf '%s\n' 'vm.dirty_expire_centisecs = 360000' 'vm.dirty_writeback_centisecs = 360000' | put /etc/sysctl.d/late-writes.conf

# ---- Network and logins ----

echo server | put /etc/hostname
echo '127.0.0.1 localhost server' | put /etc/hosts
put /etc/systemd/network/virtio.network <<END
[Match]
Driver=virtio_net

[Network]
Address=10.0.0.11/24
Gateway=10.0.0.1
LinkLocalAddressing=no
END
inside systemctl enable systemd-networkd

ssh-keygen -q -t ed25519 -N '' -C tests -f "$draft/key"
put /root/.ssh/authorized_keys <"$draft/key.pub"
awk '{ print "10.0.0.11", $1, $2 }' "$tree/etc/ssh/ssh_host_ed25519_key.pub" >"$draft/known_hosts"

# ---- The files for QEMU ----

cp -L "$tree/vmlinuz" "$draft/kernel"
cp -L "$tree/initrd.img" "$draft/initrd"
mkfs.ext4 -q -E lazy_itable_init=0 -d "$tree" "$draft/disk.raw" 4G
rm -rf --one-file-system "$tree"
echo "$recipe" >"$draft/recipe"

rm -rf "$image"
mv "$draft" "$image"
