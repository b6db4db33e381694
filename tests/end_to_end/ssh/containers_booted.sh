#!/bin/sh
# containers_booted.sh - a Dockerfile and a ready image in containers under systemd
# shellcheck disable=SC2016 # variables are for the host
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"

hosts_network "$@"
grep -qx "Package: slirp4netns" "$MEMORIES_MACHINE_ROOT/srv/packages/Packages" ||
    skip "the root file system was made without --package slirp4netns"
hosts_start 1
. "$srcdir/tests/end_to_end/lib/application.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
need_containers
provider=ssh provider_keys="hosts: [admin@host1]"

. "$srcdir/tests/end_to_end/lib/containers.sh"

echo "containers start on a full disk"
configure "services: {web: {image_archive: store.tar, port: 80}, store: {image_archive: store.tar}}"
expect 0 memories deploy a.yaml
on_host 1 'layers=$(echo /etc/memories_*/shipping/private/containers)
    mount -t tmpfs -o size=4k,nr_inodes=1,mode=700 none $layers && systemctl restart "memories_*-web.service" "memories_*-store.service"'
finds_peer() { [ "$(get /peer/store/version)" = store ]; }
wait_until 60 finds_peer
on_host 1 'umount --lazy /etc/memories_*/shipping/private/containers'
expect 0 memories delete a --yes

equal "$(on_host 1 'ls /run' | matching containers)" ""
expect 1 on_host 1 pgrep -x "'podman|catatonit|slirp4netns'"
expect 1 on_host 1 pgrep --uid 2001000000,2001001234
