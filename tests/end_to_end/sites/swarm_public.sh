#!/bin/sh
# swarm_public.sh - the keys of a public site, and its log, in a swarm with a service and the Memories Server
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/load_swarm.sh"
. "$srcdir/tests/end_to_end/lib/own_site.sh"
[ "$(id -u)" -eq 0 ] || skip "not root"
need_swarm
prepare_own_site "$@"
build_shop_image
cat >swarm.yaml <<END
topology: swarmed
provider: local
name: swarm
config:
  swarm: {manager_nodes: 1, worker_nodes: 1}
  update: {watch_s: 0}
  server: {replicas: 1}
  network:
    request_log: short
    trusted_proxies: [100.64.0.0/10]
    sites:
      - {names: [www.shop.test, shop.test], redirect_to: shop.test, to: 80, certificate: "secret:site"}
      - {names: [notes.shop.test], to: 8000, max_body_mb: 1, max_requests_per_minute: 3, certificate: "secret:site"}
  services: [$(shop_service shop v1 1 80)]
END
deploy_own_site swarm.yaml
export CURL_CA_BUNDLE=site.crt
status_of() { ask -o /dev/null -w '%{http_code}' "$@"; }
is_logged() { memories logs swarm --service memories-gateway --lines 5 | finds -- "$1"; }

equal "$(status_of https://www.shop.test/)" 308
contains "$(ask -H 'X-Forwarded-For: 203.0.113.9' https://shop.test/seen)" "203.0.113.9 https"
wait_until 30 is_logged 'request client=203.0.113.0 .* path=/seen '
head -c 1000001 /dev/zero >body
equal "$(status_of --data-binary @body https://notes.shop.test/v1/memories)" 413
equal "$(for _ in 1 2 3; do status_of https://notes.shop.test/healthz; done)" 200200429

echo "a status quotes the own lines of a gateway that has ended"
find_gateway() {
    for pid in $(pgrep -f -- '--ingress /gateway/'); do
        if grep -qs "$test_dir" "/proc/$pid/mountinfo"; then echo "$pid"; fi
    done
}
# The swarm soon starts another one, so a slow status may find nothing wrong.
ends_with_quote() {
    if ask 'https://shop.test/[1-30]' >/dev/null 2>&1 && is_logged 'path=/30 '; then kill -KILL "$(find_gateway)"; fi
    memories status swarm >told && finds '^Last lines of memories-gateway' <told
}
wait_until 120 ends_with_quote
finds 'backend servers. work' <told
lacks 'request client=' <told
expect 0 memories delete swarm --yes
