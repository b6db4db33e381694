#!/bin/sh
# applications_booted.sh - an image, a static site, kept paths and the cache under systemd, with the services' accounts
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"

hosts_network "$@"
for package in podman nginx redis-server; do
    grep -qx "Package: $package" "$MEMORIES_MACHINE_ROOT/srv/packages/Packages" ||
        skip "the root file system was made without --package $package"
done
hosts_start 1
. "$srcdir/tests/end_to_end/lib/application.sh"
provider=ssh provider_keys="hosts: [admin@host1]"

mkdir app/site
echo page >app/site/index.html
configure "static: site" "keep: [uploads]" "cache: redis" "services: {worker: sleep 600}"
expect 0 memories deploy a.yaml
equal "$(get /some/route)" page
equal "$(memories run a -- sh -c 'redis-cli --no-auth-warning -u "$REDIS_URL" ping >uploads/said; cat uploads/said')" PONG
memories run a --service worker -- rm uploads/said
for unit in nginx redis-server; do expect 3 on_host 1 systemctl --quiet is-active $unit; done
expect 0 memories delete a --yes

rm -r app/site
set -- "cache: redis"
. "$srcdir/tests/end_to_end/lib/dockerfile.sh"
expect 1 on_host 1 pgrep -x "'podman|catatonit'"
