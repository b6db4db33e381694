# Three managers and five workers that share services among them (Docker Swarm), for large applications.
#
#   memories deploy swarmed.yaml   on Azure
topology: swarmed
provider: azure
config:
  defaults: "1.2"
  swarm:
    min_nodes: 3
    max_nodes: 10
    manager_nodes: 3
    worker_nodes: 5
  node_specs:
    manager_specs:
      vm_size: Standard_D2s_v5
      storage_size: 100 # GB
    worker_specs:
      vm_size: Standard_D4s_v5
      storage_size: 200
  network:
    vnet_name: swarmed-vnet
    subnet_name: swarmed-subnet
    resource_group: swarmed-rg
    location: westus2
  scaling:
    target_cpu_utilization: 70 # per cent
    scale_up_cooldown: 300     # seconds
    scale_down_cooldown: 300
