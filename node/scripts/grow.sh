#!/bin/sh
# grow.sh - lets the file systems of / and of the data directory fill their disks, while they are in use
#
#     sh -c "$(cat grow.sh)" sh     on a node, as root, in its data directory
#
# Prints "DIRECTORY DISK_BYTES FILE_SYSTEM_BYTES" for each of the two; DISK_BYTES is 0 where there is no block device, as
# in a container. A cloud's disk gets its new size some time after the request, so the caller repeats this until it has.
set -u
export LC_ALL=C TMPDIR=/run # growpart needs room for files, and / may be full
PATH=$PATH:/usr/sbin:/sbin
sector_bytes=512
unused_sectors_max=524288 # 256 MiB, for alignment and partition tables

# attempt COMMAND…: its last words are the reason of a failure
attempt() {
    said=$("$@" 2>&1) && return
    reason=$(printf '%s\n' "$said" | grep -e "^$1: " -e FAILED || printf '%s\n' "$said" | tail -n 1)
    echo "the file system of $directory can't grow: \`$*\` failed: $(printf %s "$reason" | tr '\n' ' ')" >&2
    exit 1
}

mounted() { findmnt --noheadings --nofsroot --raw --output "$1" --target "$directory" | tail -n 1; }

# Prints the device's directory in /sys. The source of / may be /dev/root, which need not exist, and Btrfs has numbers
# that are no device's.
find_device() {
    number=$(mountpoint --devno "$(mounted SOURCE)" 2>/dev/null) || number=$(mounted MAJ:MIN)
    readlink -e "/sys/dev/block/$number"
}

# SCSI disks, such as Azure's, do not tell the kernel that they have grown.
rescan() {
    for trigger in "$disk/device/rescan" "$disk/device/rescan_controller"; do
        [ ! -w "$trigger" ] || echo 1 >"$trigger"
    done 2>/dev/null
}

grow_partition() {
    unused=$sectors
    for partition in "$disk"/*/partition; do unused=$((unused - $(cat "${partition%/*}/size"))); done
    [ "$unused" -le $unused_sectors_max ] || attempt growpart "/dev/${disk##*/}" "$(cat "$device/partition")"
}

grow_file_system() {
    case $(mounted FSTYPE) in
    xfs) attempt xfs_growfs -d "$(mounted TARGET)" ;;
    btrfs) attempt btrfs filesystem resize max "$(mounted TARGET)" ;;
    *) attempt resize2fs "/dev/${device##*/}" ;;
    esac
}

# The size is read first: what is printed has been used.
grow() (
    directory=$1 sectors=0
    if device=$(find_device) && [ -b "/dev/${device##*/}" ]; then
        disk=$device
        [ ! -e "$device/partition" ] || disk=${device%/*}
        rescan
        sectors=$(cat "$disk/size")
        [ "$disk" = "$device" ] || grow_partition
        grow_file_system
    fi
    echo "$directory $((sectors * sector_bytes)) $(($(stat --file-system --format '%b * %S' "$directory")))"
)

# The data's disk grows also if the image has a layout that can't.
if grow /; then grow "$PWD"; else
    grow "$PWD" 2>/dev/null
    exit 1
fi
