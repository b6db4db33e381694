#!/bin/sh
# grow.sh - node/scripts/grow.sh on loop devices that grow while they are mounted
. "${srcdir:-.}/tests/env.sh"

PATH=$PATH:/usr/sbin:/sbin
[ "$(id -u)" -eq 0 ] || skip "not root"
command -v mkfs.ext4 >/dev/null || skip "e2fsprogs is not installed"
if [ -z "${1:-}" ]; then
    { losetup --find && unshare -m true; } >/dev/null 2>&1 || skip "there are no loop devices, or no mount namespaces"
    unshare -m /bin/sh "$0" apart || has_told_why=$?
    exit "${has_told_why:-0}"
fi
cd "$test_dir"
mkdir data devices
gib=$((1 << 30))
truncate -s $gib image
disk=$(losetup --find --show --partscan image)
detach() {
    umount "$test_dir/data" || :
    losetup --detach "$disk"
}
at_exit detach

# The script must find no disk of this host.
cp -a /dev/null /dev/zero /dev/urandom "$disk" devices
mount -t tmpfs memories /run
mount -t tmpfs memories /dev
cp -a devices/* /dev

grow() (cd data && sh -c "$(cat "$srcdir/node/scripts/grow.sh")" sh)
enlarge() {
    truncate -s $(($1 * gib)) image
    losetup --set-capacity "$disk"
}
# fills GIB - the disk has that size, and its file system nearly
fills() {
    expect 0 grow
    equal "$(echo "$out" | cut -d ' ' -f 1,2)" "/ 0
$(pwd -P)/data $(($1 * gib))"
    [ "${out##* }" -gt $(($1 * gib * 85 / 100)) ] || fail "the file system has not grown to $1 GiB: $out"
    equal "$(cat data/row)" kept
}
# fails_with TEXT
fails_with() {
    expect 1 grow
    contains "$err" "the file system of $(pwd -P)/data can't grow: $1"
    equal "$(echo "$err" | wc -l)" 1
}

echo "ext4 on a whole disk"
mkfs.ext4 -q "$disk"
mount "$disk" data
echo kept >data/row
fills 1
enlarge 2
mount -o remount,ro data
fails_with "\`resize2fs $disk\` failed: resize2fs: "
mount -o remount,rw data
case $(setpriv --dump --dump | matching '^Effective') in
*sys_resource*) fills 2 ;;
*) skip_part "a mounted ext4 grows only with CAP_SYS_RESOURCE" ;;
esac
umount data

echo "XFS in a partition, as an image may have its root"
if ! { command -v growpart && command -v mkfs.xfs && grep -w xfs /proc/filesystems; } >/dev/null; then
    skip_rest "it needs cloud-guest-utils, xfsprogs, and XFS in the kernel"
fi
printf 'label: gpt\n,\n' | sfdisk --quiet --wipe always --no-reread --no-tell-kernel "$disk"
partx --update "$disk"
mknod "${disk}p1" b "$(cut -d : -f 1 "/sys/class/block/${disk#/dev/}p1/dev")" \
    "$(cut -d : -f 2 "/sys/class/block/${disk#/dev/}p1/dev")"
mkfs.xfs -qf "${disk}p1"
mount "${disk}p1" data
echo kept >data/row
fills 2
enlarge 4
fills 4
fills 4
