#!/bin/sh
# swarm_workload.sh [CLOUD] - a swarm on a simulated cloud gets a workload, and loses it again; its machines stay
. "${srcdir:-.}/tests/env.sh"
cloud=${1:-aws}
# shellcheck source=tests/end_to_end/lib/aws.sh
. "$srcdir/tests/end_to_end/lib/$cloud.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/load_swarm.sh"
need_swarm
command -v podman >/dev/null || skip "podman is not installed (apt-get install podman uidmap)"
cloud_machines "$cloud"
"start_$cloud"

chmod 755 "$test_dir"
cd "$test_dir" || exit 1
build_shop app/shop
printf 'FROM scratch\nCOPY shop /shop\nCMD ["/shop", "0.0.0.0", "8080", "v1"]\n' >app/Dockerfile

swarm_with() {
    echo "{topology: swarmed, provider: $cloud, config: {region: $cloud_region, update: {watch_s: 0},
           swarm: {manager_nodes: 1, worker_nodes: 1}, $1}}" >swarm.yaml
}

swarm_with 'services: []'
expect 0 memories deploy swarm.yaml --name swarm --json
id=$(pick 'd["deployment_id"]' "$out")
nodes=$(members)
cloud_forget

swarm_with 'workload: {directory: ./app, build: dockerfile}'
expect 0 memories update swarm swarm.yaml --json
serves v1 "$(pick 'd["endpoints"][0]' "$out")"
equal "$(pick '[s["running"] for s in d if s["name"] == "web"]' "$(services)")" "[2]"
equal "$(members)" "$nodes"

swarm_with 'services: []'
expect 0 memories update swarm swarm.yaml
equal "$(services)" "[]"
equal "$(members)" "$nodes"
cloud_is '[call for call in calls if call in ("RunInstances", "instances.insert", "virtualMachines.delete")]' '[]'

expect 0 memories delete swarm
cloud_is state '{}'
