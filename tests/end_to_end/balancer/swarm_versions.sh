#!/bin/sh
# swarm_versions.sh - services of a swarm get a good version and broken ones under load, and no request is lost
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/load_swarm.sh"
need_swarm
build_shop_image

# versions SHOP SOLO: the first service has more tasks than there are nodes, the second has one
versions() {
    cat >"$test_dir/swarm.yaml" <<END
topology: swarmed
provider: local
config:
  swarm: {manager_nodes: 1, worker_nodes: 1}
  update: {watch_s: 2}
  network: {load_balancer: {hold_s: 45, ports: [{port: 80, check: /ready}, 81]}}
  services: [$(shop_service shop "$1" 3 80), $(shop_service solo "$2" 1 81)]
END
    echo "$test_dir/swarm.yaml"
}
all_are_well() {
    serves v2 "$shop"
    serves v2 "$solo"
    equal "$(pick '[(s["name"], s["running"], s["replicas"]) for s in d]' "$(services)")" \
        "[('memories-gateway', 2, 2), ('shop', 3, 3), ('solo', 1, 1)]"
}

deploy_swarm "$(versions v1 v1)"
shop=http://$address:80/ solo=http://$address:81/
contains "$out" "\"endpoints\":[\"http://$address:80\",\"$address:81\"]"
equal "$(addresses shop) $(addresses solo) ($(addresses memories-gateway))" "$address:80 $address:81 ()"
contains "$(memories env swarm)" "MEMORIES_SERVICE_SOLO='$address:81'"
serves v1 "$shop"
gateways=$(containers memories-gateway)

under_load "good version, 3 replicas" "$shop" under_load "good version, 1 replica" "$solo" \
    expect 0 memories update swarm "$(versions v2 v2)"
all_are_well

under_load "version that crashes, 3 replicas" "$shop" under_load "version that crashes, 1 replica" "$solo" \
    fails_with "stopped at its first failure: task: non-zero exit (1)" \
    memories update swarm "$(versions crash crash)"
all_are_well

under_load "version that answers 500, 3 replicas" "$shop" under_load "deaf version, 1 replica" "$solo" \
    fails_with "after 15 s, the new task still fails the health check of port" \
    memories update swarm "$(versions error deaf)"
all_are_well

equal "$(containers memories-gateway)" "$gateways"
