#!/bin/sh
# role.sh - docs/providers/azure-role.json lets its holder do all that the provider does, and nothing that it does not:
# the simulator refuses here what the role does not have, and all of it is needed once
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"
. "$srcdir/tests/end_to_end/lib/cloud_role.sh"

cloud_alone
start_azure
hold_role Actions

cloud_config watched 'vm_size: Standard_D2s_v3, monitoring: {metrics: [cpu_utilization, memory_usage],
    alerts: [{type: cpu, threshold: 80, notify: [a@example.org]}]}, logging: {retention_days: 40, log_analytics: {enabled: true}}'
cloud_deploy 0 watched
expect 0 memories metrics watched
expect 0 memories logs watched
expect 0 memories logs watched --console
change watched --set config.logging.retention_days=50 \
    --set 'config.monitoring.alerts=[{type: cpu, threshold: 70, notify: [a@example.org]}]'
expect 0 memories recover --provider azure
cloud_gone watched

rules='[{name: web, protocol: tcp, ports: ["80"], source_ranges: [0.0.0.0/0]}]'
cloud_config private "vm_size: Standard_D2s_v3, network: {public_ip: false, security: {rules: $rules}},
    hardware: {storage: {data_volume: {size: 10, type: PremiumV2_LRS, iops: 4000}}}, zone: \"1\""
cloud_deploy 0 private
change private --set config.vm_size=Standard_D4s_v3 --set 'config.workload={command: [sleep, 1d]}'
change private --set 'config.network.security.rules=[{name: web, protocol: tcp, ports: ["81"], source_ranges: [0.0.0.0/0]}]'
change private --set 'config.workload={command: [sleep, 2d]}' # of the same size, a machine is switched off and stays allocated
be_guest "subnet_id: $(cloud_ask 'state["virtualNetworks"][0]["properties"]["subnets"][0]["id"]')"
cloud_gone private

identity=/subscriptions/$AZURE_SUBSCRIPTION_ID/resourceGroups/shared/providers/Microsoft.ManagedIdentity/userAssignedIdentities/web
cloud_steer settings "{\"identities\": [\"$identity\"]}"
cloud_config known "managed_identity: $identity"
cloud_deploy 0 known
cloud_gone known

# Many that are alike are made by one request.
printf '{topology: swarmed, provider: azure, config: {region: westeurope, swarm: {manager_nodes: 1, worker_nodes: 5}}}' >"$test_dir/swarm.yaml"
cloud_deploy 0 swarm
cloud_steer faults '[{"action": "virtualMachines.listAll", "kind": "refuse"}]' # then each machine is asked
expect 0 memories show swarm
cloud_steer faults '[]'
cloud_gone swarm

printf '{topology: swarmed, provider: azure, config: {region: westeurope, swarm: {manager_nodes: 1, worker_nodes: 1},
    services: [{name: web, image: nginx, ports: [{published: 80, target: 80}]}], network: {load_balancer: true}}}' >"$test_dir/balanced.yaml"
cloud_deploy 0 balanced
cloud_gone balanced

# Azure's lists, otherwise than the simulator's, leave out what one may not read.
all_was_needed '[f"Microsoft.{name}/read" for name in ("Compute/virtualMachines/extensions", "Insights/actionGroups",
    "Insights/dataCollectionRules", "Insights/metricAlerts", "Network/natGateways", "Network/networkSecurityGroups",
    "Network/virtualNetworks")]'

# What nothing needs may be left out.
hold_less '"Insights" not in one and "Balancer" not in one'
expect 0 memories doctor azure
contains "$out" "warning: actions of load balancers: none of the required permissions is granted"
cloud_config plain 'vm_size: Standard_D2s_v3'
cloud_deploy 0 plain
expect 1 memories metrics plain
contains "$err" "Microsoft.Insights/metrics/read"
cloud_gone plain
equal "$(cat "$test_dir/azure.log")" ""
