#!/bin/sh
# swarmed.sh - a swarm on Azure, with real Docker Engines: its virtual machines run what they were told
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/cloud_swarmed.sh"

need_swarm
cloud_machines
start_azure

cat >"$test_dir/swarmed.yaml" <<'END_OF_CONFIG'
topology: swarmed
provider: azure
config:
  region: westeurope
  swarm: {manager_nodes: 3, worker_nodes: 2, min_nodes: 1, max_nodes: 4}
  node_specs:
    manager_specs: {vm_size: Standard_B2s}
    worker_specs: {vm_size: Standard_D2s_v5, storage_size: 50}
END_OF_CONFIG
began=$(date +%s) machines=virtualMachines
expect 0 memories deploy "$test_dir/swarmed.yaml" --name swarm --json
id=$(pick 'd["deployment_id"]' "$out")
secrets=$MEMORIES_STATE_DIR/secrets/$id
say "3 managers and 2 workers"

swarm_lives scales

# With static addresses, Docker's own client needs nothing but what `memories env` prints.
if command -v docker >/dev/null; then
    expect 0 memories deploy "$test_dir/swarmed.yaml" --name static --set config.network.static_ips=true \
        --set config.swarm.manager_nodes=1 --set config.swarm.worker_nodes=1
    expect 0 memories env static
    equal "$err" ""
    equal "$(eval "$out"; docker node ls --format '{{.Hostname}}' | sort | xargs)" "manager-1 worker-1"
    expect 0 memories delete static
    cloud_is state '{}'
    say "docker has reached a static address"
else
    skip_part "docker is not installed"
fi
equal "$(cat "$test_dir/azure.log")" ""
