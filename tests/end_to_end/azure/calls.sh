#!/bin/sh
# calls.sh - how many calls deployments on Azure take: within their bounds, and as `memories plan --calls` has said
#
# Nothing runs on these nodes: what is counted ends when they are there. Calls that ask how a change goes on are not counted.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"

cloud_alone
start_azure
# If a look fell between the ends of two disks of one template, their machines would not be created together.
cloud_steer settings '{"operation_ms": 0}'
config() { printf '{topology: %s, provider: azure, config: {region: westeurope, %s}}' "$2" "$3" >"$test_dir/$1.yaml"; }

config standalone standalone ''
config consensus3 consensus 'consensus: {algorithm: raft, min_nodes: 3}'
config swarmed5 swarmed 'swarm: {manager_nodes: 3, worker_nodes: 5}'
config swarmed97 swarmed 'swarm: {manager_nodes: 3, worker_nodes: 97}'
config private standalone 'network: {public_ip: false}'
config static standalone 'network: {static_ips: true}'
config static3 consensus 'consensus: {algorithm: raft, min_nodes: 3}, network: {static_ips: true}'
config watched standalone 'monitoring: {metrics: [memory_usage], alerts: [{type: cpu, threshold: 80, duration: 300, notify: [ops@example.com]}]}'
cloud_count standalone "$test_dir/standalone.yaml" 17 6
cloud_count consensus3 "$test_dir/consensus3.yaml" 25 6
cloud_count swarmed5 "$test_dir/swarmed5.yaml" 35 6
cloud_count swarmed97 "$test_dir/swarmed97.yaml" 43 6
cloud_count private "$test_dir/private.yaml" 19 6
cloud_count static "$test_dir/static.yaml" 23 6
cloud_count static3 "$test_dir/static3.yaml" 30 6
cloud_count watched "$test_dir/watched.yaml" 19 6

# Those that come later are made together, too.
expect 0 "$cloud_program" deploy --no-wait --name grows "$test_dir/swarmed5.yaml"
cloud_forget
expect 0 "$cloud_program" scale grows --no-wait --worker-nodes 10
cloud_is 'calls.count("deployments.createOrUpdate"), len(state["virtualMachines"])' '(1, 13)'
cloud_gone grows
equal "$(cat "$test_dir/azure.log")" ""
