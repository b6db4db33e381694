topology: swarmed
provider: aws
config:
  region: us-west-2
  swarm: {manager_nodes: 1, worker_nodes: 1}
  network: {load_balancer: true}
  workload: {directory: ../workload, build: dockerfile, health: {path: /up}}
