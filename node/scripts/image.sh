#!/bin/bash
# image.sh BASES DOCKERFILE OPTION... - builds the working directory with podman, as a step of a build (node/updater/image.py)
#
# It leaves the image's files in .image/root, and what starts it in .image/config.json. BASES has archives of images.
set -eo pipefail
bases=$1 dockerfile=$2
shift 2
[ "$(id -u)" != 0 ] || { echo "root builds no Dockerfile where it can't become another user"; exit 1; }
export XDG_RUNTIME_DIR BUILDAH_ISOLATION=chroot
# podman remembers this path, and needs a short one.
XDG_RUNTIME_DIR=/dev/shm/memories-$(cksum <<<"$HOME" | cut -d ' ' -f 1)
rm -rf "$XDG_RUNTIME_DIR"
mkdir -m 700 "$XDG_RUNTIME_DIR"
driver=overlay
podman() {
    command podman --root "$HOME/podman-$driver" --runroot "$XDG_RUNTIME_DIR" --tmpdir "$XDG_RUNTIME_DIR/podman" \
        --storage-driver $driver --log-level=error --cgroup-manager=cgroupfs --events-backend=none "$@"
}
# Only root could delete the layers later, since they belong to subordinate ids.
finish() {
    if [ "$(id -u)" != 65533 ]; then
        podman unshare sh -c 'umount "$0"/overlay 2>/dev/null; rm -rf "$0"' "$HOME/podman-$driver" || :
        kill "$(find "$XDG_RUNTIME_DIR" -name pause.pid -exec cat {} +)" || :
    fi
    rm -rf "$XDG_RUNTIME_DIR"
}
trap finish EXIT

# A Dockerfile means Docker Hub by a short name.
settings=$HOME/.config/containers
mkdir -p "$settings/registries.conf.d"
echo 'unqualified-search-registries = ["docker.io"]' >"$settings/registries.conf.d/hub.conf"
podman info >/dev/null 2>&1 || driver=vfs

for archive in "$bases"/*; do
    [ ! -e "$archive" ] || podman load --quiet --input "$archive"
done
# --link only tells how to cache a layer, and podman knows it since 5.6.
sed -E 's/^([[:space:]]*(COPY|ADD)[[:space:]].*)--link(=true)?[[:space:]]/\1/I' "./$dockerfile" >"$XDG_RUNTIME_DIR/Dockerfile"
podman build --file "$XDG_RUNTIME_DIR/Dockerfile" --format docker --layers --force-rm --network host \
    --tag memories-application "$@" .
rm -rf .image
mkdir -p .image/root
podman image inspect --format '{{json .Config}}' memories-application >.image/config.json
podman create --replace --network none --name memories-application memories-application none >/dev/null
podman export memories-application | tar -x -C .image/root --no-same-owner --anchored --exclude 'dev/*'
podman rm --volumes memories-application >/dev/null
podman image prune --force --filter until=168h >/dev/null
