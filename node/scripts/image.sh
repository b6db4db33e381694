#!/bin/bash
# image.sh - gets an image with podman, as a step of a build (node/updater/image.py)
#
#     image.sh build BASES NAMES DOCKERFILE OPTION...   builds the working directory from these images, of which the
#                                                       directory BASES may have archives
#     image.sh archive BASES NAMES DOCKERFILE OPTION... likewise, but leaves only .image/image.tar, for a Docker Engine
#     image.sh pull REFERENCE
#     image.sh load                                     from the file `archive`
#
# It leaves in .image: the files in root, their owners and modes in owners, what starts them in config.json, and digest.
# MEMORIES_LOGINS may have logins for registries.
set -eo pipefail
# In the namespaces of a user, root is only that user.
read -r _ outer_root _ </proc/self/uid_map
[ "$(id -u)" != 0 ] || { [ "$1" = archive ] && [ "$outer_root" != 0 ]; } ||
    { echo "root handles no image where it can't become another user"; exit 1; }
export XDG_RUNTIME_DIR BUILDAH_ISOLATION=chroot
# podman remembers this path, and needs a short one.
XDG_RUNTIME_DIR=/dev/shm/memories-$(cksum <<<"$HOME" | cut -d ' ' -f 1)
rm -rf "$XDG_RUNTIME_DIR"
mkdir -m 700 "$XDG_RUNTIME_DIR"
driver=overlay
podman() {
    command podman --root "$HOME/podman-$driver" --runroot "$XDG_RUNTIME_DIR" --tmpdir "$XDG_RUNTIME_DIR/podman" \
        --storage-driver "$driver" --log-level=error --cgroup-manager=cgroupfs --events-backend=none "$@"
}
# Only root could delete the layers later, since they belong to subordinate ids.
finish() {
    if [ "$(id -u)" != 65533 ] && [ "$(id -u)" != 0 ]; then
        podman unshare sh -c 'umount "$0"/overlay 2>/dev/null; rm -rf "$0"' "$HOME/podman-$driver" || :
        kill "$(find "$XDG_RUNTIME_DIR" -name pause.pid -exec cat {} +)" || :
    fi
    rm -rf "$XDG_RUNTIME_DIR"
}
trap finish EXIT

# A short name means Docker Hub, and localhost needs no TLS, as with Docker.
settings=$HOME/.config/containers
mkdir -p "$settings/registries.conf.d"
printf '%s\n' 'unqualified-search-registries = ["docker.io"]' \
    '[[registry]]' 'location = "localhost"' 'insecure = true' \
    '[[registry]]' 'location = "127.0.0.1"' 'insecure = true' >"$settings/registries.conf.d/hub.conf"

export REGISTRY_AUTH_FILE=$XDG_RUNTIME_DIR/auth.json
printf '%s\n' "${MEMORIES_LOGINS:-{\}}" >"$REGISTRY_AUTH_FILE"
unset MEMORIES_LOGINS
podman info >/dev/null 2>&1 || driver=vfs

build() {
    bases=$1 names=$2 dockerfile=$3
    shift 3
    for archive in "$bases"/*; do
        [ ! -e "$archive" ] || podman load --quiet --input "$archive"
    done

    # Each RUN could read the logins, so they go before the build begins. A name that can't be pulled may be unused.
    if [ "$(cat "$REGISTRY_AUTH_FILE")" != '{}' ]; then
        for name in $names; do
            podman image exists "$name" || podman pull --quiet "$name" || :
        done
        echo '{}' >"$REGISTRY_AUTH_FILE"
    fi

    # --link only tells how to cache a layer, and podman knows it since 5.6.
    sed -E 's/^([[:space:]]*(COPY|ADD)[[:space:]].*)--link(=true)?[[:space:]]/\1/I' "./$dockerfile" >"$XDG_RUNTIME_DIR/Dockerfile"
    image=memories-application
    podman build --file "$XDG_RUNTIME_DIR/Dockerfile" --format docker --layers --force-rm --network host --tag $image "$@" .
}

remove_old_layers() {
    podman image prune --force --filter until=168h >/dev/null
}

archive() {
    build "$@"

    rm -rf .image
    mkdir .image
    podman save --quiet --format docker-archive --output .image/image.tar "$image"
    remove_old_layers
    exit
}

pull() {
    image=$(podman pull --quiet "$1")
}

load() {
    image=$(podman load --quiet --input archive | sed -n 's/^Loaded image[^:]*: //p' | tr , '\n')
    # shellcheck disable=SC2086 # a word for each name
    image=$(podman image inspect --format '{{.Id}}' $image | sort -u)
    [ "$(wc -l <<<"$image")" = 1 ] || { echo "the archive has several images; save only one"; exit 1; }
}

verb=$1
"$@"

own=$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')
architecture=$(podman image inspect --format '{{.Architecture}}' "$image")
[ "$verb" = build ] || [ "${architecture:-$own}" = "$own" ] ||
    { echo "the image is for $architecture, and the node is $own"; exit 1; }

rm -rf .image
mkdir -p .image/root
podman image inspect --format '{{json .Config}}' "$image" >.image/config.json
podman image inspect --format '{{.Digest}}' "$image" >.image/digest

# Only within podman's user namespace do the files show their owners.
pack() {
    top=$(podman image mount "$image")
    find "$top" -printf '%U %G %m %P\0' >.image/owners
    tar -c -C "$top" --anchored --exclude './dev/*' .
}
export image driver
podman unshare bash -ec "$(declare -f podman pack); pack" | tar -x -C .image/root --no-same-owner --delay-directory-restore
podman unshare bash -ec "$(declare -f podman); podman image unmount --all" >/dev/null

[ "$verb" = build ] || podman rmi --force "$image" >/dev/null
remove_old_layers
