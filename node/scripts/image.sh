#!/bin/bash
# image.sh BASES SECRETS OPTION... - builds the working directory with podman, as a step of a build (node/updater/image.py)
#
# It leaves the image's files in .image/root, and what starts it in .image/config.json. BASES has archives of images.
# SECRETS names variables.
set -eo pipefail
bases=$1 secrets=$2
shift 2
export XDG_RUNTIME_DIR BUILDAH_ISOLATION=chroot
XDG_RUNTIME_DIR=$(mktemp -d /tmp/memories-podman.XXXXXX)
podman() { command podman --log-level=error --cgroup-manager=cgroupfs --events-backend=none "$@"; }
# Only root could delete the layers later, since they belong to subordinate ids.
finish() {
    if [ "$(id -u)" != 65533 ]; then podman system reset --force >/dev/null; fi
    rm -rf "$XDG_RUNTIME_DIR"
}
trap finish EXIT

# A Dockerfile means Docker Hub by a short name. Without being told, podman 4 copies each layer whole.
settings=$HOME/.config/containers
mkdir -p "$settings/registries.conf.d"
echo 'unqualified-search-registries = ["docker.io"]' >"$settings/registries.conf.d/hub.conf"
export STORAGE_DRIVER=overlay
if ! podman info >/dev/null 2>&1; then
    STORAGE_DRIVER=vfs
    export XDG_DATA_HOME=$HOME/vfs
fi

# Given a variable, podman would mount a file of /dev/shm, whose flags it may not change.
for name in $secrets; do
    printf %s "${!name}" >"$XDG_RUNTIME_DIR/secret-$name"
    set -- "$@" "--secret=id=$name,src=$XDG_RUNTIME_DIR/secret-$name"
done
for archive in "$bases"/*; do
    [ ! -e "$archive" ] || podman load --quiet --input "$archive"
done
podman build --format docker --layers --force-rm --network host --tag memories-application "$@" .
rm -rf .image
mkdir -p .image/root
podman image inspect --format '{{json .Config}}' memories-application >.image/config.json
podman create --replace --network none --name memories-application memories-application none >/dev/null
podman export memories-application | tar -x -C .image/root --no-same-owner --anchored --exclude 'dev/*'
podman rm --volumes memories-application >/dev/null
podman image prune --force --filter until=168h >/dev/null
