#!/bin/sh
# image.sh TARBALL [OPTION…] - builds the container image of a portable tarball, and saves it beside the tarball
#
# The image of memories-VERSION-linux-ARCHITECTURE.tar.xz is named memories:VERSION, and is saved as
# memories-image-VERSION-ARCHITECTURE.tar.gz. The SHA256SUMS of that directory gets a line for it.
# The OPTIONs are for `docker build`. CONTAINER_ENGINE=podman uses Podman instead.
set -eu
. "$(dirname "$0")/../apt.sh"
here=$(cd "$(dirname "$0")" && pwd)
engine=${CONTAINER_ENGINE:-docker}

[ -f "${1:-}" ] || fail "usage: image.sh TARBALL [OPTION...]"
directory=$(dirname "$1") name=$(basename "$1" .tar.xz)
case $name in
memories-*-linux-x86_64) platform=linux/amd64 ;;
memories-*-linux-arm64) platform=linux/arm64 ;;
*) fail "$1 is not named memories-VERSION-linux-ARCHITECTURE.tar.xz" ;;
esac
version=${name%-linux-*}
version=${version#memories-}
image=docker.io/library/memories:$version # Podman would prefix localhost/, and Docker would not find that name
saved=memories-image-$version-${name##*-}.tar.gz

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
xz --decompress --stdout "$1" >"$work/memories.tar"
cp "$here/Containerfile" "$here/entrypoint.sh" "$work"
shift

"$engine" build --platform "$platform" --file "$work/Containerfile" --tag "$image" "$@" "$work"
"$engine" save --output "$work/image.tar" "$image"
gzip --no-name <"$work/image.tar" >"$work/$saved"
mv "$work/$saved" "$directory"

cd "$directory"
{ grep -sv " $saved\$" SHA256SUMS || :; } >"$work/sums"
sha256sum "$saved" | cat "$work/sums" - >SHA256SUMS
